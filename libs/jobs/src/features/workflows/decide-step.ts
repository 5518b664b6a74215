import type { Step } from '../jobs/job.js';
import { conditionHolds, parseCondition, parseResultPath } from './conditions.js';
import type { ResultPath } from './conditions.js';
import type { ChildrenEntry } from './children-entry.js';
import { MAX_ITEMS } from './records.js';
import { asJson, itemsOf, valueAt } from './result-values.js';
import { graphOf } from './step-graph.js';

interface NotRun {
  readonly state: 'skipped' | 'cancelled' | 'failed';
  readonly reason: string;
}

type StepDecision = NotRun | { readonly state: 'ready'; readonly items: readonly string[] | undefined };

/** Decides whether a step whose dependencies have all finished runs, or is skipped, cancelled or failed. */
export function decideStep(parts: ChildrenEntry, index: number): StepDecision {
  const step = parts.steps[index] as Step;
  return byNeeds(parts, step, index) ?? byCondition(parts, step) ?? byItems(parts, step);
}

/**
 * Estimates the cost of deciding whether a workflow step runs. The estimate is the total length of the earlier steps'
 * results that the step's `when` and `forEach` settings refer to.
 */
export function readUnitsOf(parts: ChildrenEntry, index: number): number {
  const { when, forEach } = parts.steps[index] as Step;
  const lengthOf = (path: ResultPath | undefined): number =>
    path === undefined ? 0 : parts.noteOf(graphOf(parts.steps).indexOf.get(path.step) as number).result.length;
  return (when ? lengthOf(parseCondition(when)) : 0) + (forEach ? lengthOf(parseResultPath(forEach)) : 0);
}

/**
 * Decides whether a workflow step must be cancelled or skipped because of how the steps that it depends on ended.
 * Cancelling takes precedence over skipping. Returns undefined if the step may run.
 */
function byNeeds({ steps, states }: ChildrenEntry, { needs }: Step, index: number): NotRun | undefined {
  let skipped: NotRun | undefined;
  for (const needed of graphOf(steps).before[index] ?? []) {
    const { name } = steps[needed] as Step;
    const state = states.get(needed);
    const didNotFail = state === 'succeeded' || state === 'skipped';
    if (needs[name] === 'succeeded' && !didNotFail) {
      return {
        state: 'cancelled',
        reason: `it needs ${name}, which ${state === 'failed' ? 'failed' : 'was cancelled'}`,
      };
    }
    if (needs[name] === 'failed' && didNotFail) skipped ??= { state: 'skipped', reason: `${name} did not fail` };
  }
  return skipped;
}

function byCondition(parts: ChildrenEntry, { when = '' }: Step): NotRun | undefined {
  const condition = parseCondition(when);
  if (condition === undefined) return undefined;
  const value = read(parts, condition);
  if (typeof value !== 'string') return value;
  const holds = conditionHolds(condition, value);
  if (holds === undefined) return { state: 'failed', reason: `${when} needs a number, not ${shown(value)}` };
  return holds ? undefined : { state: 'skipped', reason: `${when} is not true of ${shown(value)}` };
}

function byItems(parts: ChildrenEntry, { forEach = '', items: listed }: Step): StepDecision {
  const path = parseResultPath(forEach);
  if (path === undefined) return { state: 'ready', items: listed };
  const value = read(parts, path);
  if (typeof value !== 'string') return value;
  const items = itemsOf(value);
  if (items === undefined) return { state: 'failed', reason: `${forEach} is no list: ${shown(value)}` };
  if (items.length <= MAX_ITEMS) return { state: 'ready', items };
  return { state: 'failed', reason: `${forEach} has ${items.length} items; at most ${MAX_ITEMS} are allowed` };
}

/**
 * Reads a value from an earlier step's result. A missing field fails the step, so that a typo is not mistaken for a
 * false condition.
 */
function read(parts: ChildrenEntry, { step, path }: ResultPath): string | NotRun {
  const index = graphOf(parts.steps).indexOf.get(step) as number;
  if (parts.states.get(index) !== 'succeeded') return { state: 'skipped', reason: `${step} has no result` };
  const result = asJson(parts.noteOf(index).result);
  return (
    valueAt(result, path) ?? {
      state: 'failed',
      reason: `the result of ${step} has no ${path.join('.')}: it is ${shown(result)}`,
    }
  );
}

function shown(json: string): string {
  return json.length > 60 ? `${json.slice(0, 59)}…` : json;
}
