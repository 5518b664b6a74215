import type { StepStatus } from '@synod/client';

/** A step of a run, with the workflows inside it if it is nested. */
export type GraphStep = StepStatus & Partial<InnerWorkflows>;

export interface InnerWorkflows {
  /** The step's own workflow, or those of some of its items. */
  readonly workflows: readonly InnerWorkflow[];
  /** How many further workflows the step with this name has. */
  readonly omitted?: { readonly name: string; readonly count: number };
}

export interface InnerWorkflow {
  /** The workflow's name in commands, such as `ID.each.2`. */
  readonly name: string;
  readonly item?: string | undefined;
  readonly state: string;
  /** Why the workflow itself has failed, as when a value doesn't fit its parameter. */
  readonly failure?: string | undefined;
  readonly steps: readonly GraphStep[];
}

/** Names an inner workflow without the id of its run, as in `each.2 (eu)`. */
export function innerTitle({ name, item }: Pick<InnerWorkflow, 'name' | 'item'>): string {
  return name.slice(name.indexOf('.') + 1) + (item === undefined ? '' : ` (${item})`);
}

/** Says how to see the workflows that a graph leaves out. Undefined if it has them all. */
export function omittedText({ workflows = [], omitted }: Partial<InnerWorkflows>): string | undefined {
  if (!omitted?.count) return undefined;
  const what = workflows.length === 0 ? 'not drawn' : `and ${omitted.count} more`;
  return `${what}; see: synod jobs --parent ${omitted.name}`;
}
