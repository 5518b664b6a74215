// Says which child jobs a manual retry runs again.
import type { RetryJob } from '../model/commands/commands.js';
import type { JobSpec, Step } from '../model/records/jobs/job.js';
import { hasAnsweredApproval } from '../model/records/workflows/approvals.js';
import { graphOf, reachable } from '../model/records/workflows/step-graph.js';
import type { ChildrenEntry } from '../model/storage/children-entry.js';

/** The fields of a retry command that choose which child jobs run again. */
export interface ChildSelection extends Pick<
  RetryJob,
  'within' | 'part' | 'item' | 'failedItemsOnly' | 'extraSteps' | 'markedSteps' | 'reaskedSteps'
> {
  /** Set inside a nested workflow or a step with items that starts from the top: all child jobs run again. */
  readonly fromTop?: true;
  /** Set inside one of the `reaskedSteps`: the child jobs with answered approvals run again too. */
  readonly asksAgain?: true;
}

/** The indexes of the workflow steps that a retry runs again. */
export interface RetriedSteps {
  readonly all: ReadonlySet<number>;
  /** The steps that may keep their items: no step upstream of them runs again, and they aren't `extraSteps`. */
  readonly first: ReadonlySet<number>;
}

/**
 * Returns the steps that a retry runs again: the step `part` if it is given, and otherwise the unsuccessful steps, or
 * all steps if none was unsuccessful. The `extraSteps` and the steps downstream of all those run again too. The
 * `markedSteps` never do, but the steps downstream of them do. Steps whose approvals are asked again count as named.
 */
export function retriedSteps(parts: ChildrenEntry, selection: ChildSelection): RetriedSteps {
  if (selection.fromTop) return { all: new Set(parts.steps.keys()), first: new Set() };
  const { part, extraSteps = [], markedSteps = [] } = ownSelection(selection);
  const { before, behind } = graphOf(parts.steps);
  // The workflow had gone on after an allowed failure upstream of a marked step, so that failure stands.
  const upstreamOfMarks = reachable(before, markedSteps);
  const isLeftAlone = (index: number): boolean => upstreamOfMarks.has(index) && parts.containsAllowedFailure(index);
  const answered = selection.asksAgain ? answeredChildren(parts) : [];
  const own =
    part === undefined ? unsuccessfulOrAllSteps(parts, answered).filter((index) => !isLeftAlone(index)) : [part];
  const named = [...own, ...answered, ...(selection.reaskedSteps ?? [])];
  const chosen = [...named, ...extraSteps, ...markedSteps];
  const all = new Set(reachable(behind, chosen));
  const afresh = new Set([...extraSteps, ...[...all].flatMap((index) => behind[index] ?? [])]);
  for (const index of markedSteps) all.delete(index);
  return { all, first: new Set(named.filter((index) => all.has(index) && !afresh.has(index))) };
}

/**
 * A step that has succeeded with failed items counts as unsuccessful. If it has lost its items, the retry of another
 * step's failure leaves it alone, because it would repeat the items that succeeded.
 */
function unsuccessfulOrAllSteps(parts: ChildrenEntry, answered: readonly number[]): readonly number[] {
  const all = [...parts.steps.keys()];
  const unsuccessful = all.filter((index) => isUnsuccessful(parts, index));
  const hasFatalFailure = unsuccessful.some((index) => !parts.containsAllowedFailure(index));
  if (hasFatalFailure) return unsuccessful.filter((index) => !parts.hasLostItems(index));
  return unsuccessful.length + answered.length > 0 ? unsuccessful : all;
}

/** Returns the child jobs that are answered approvals, or contain one. `itemSpec` is given if they are items. */
function answeredChildren(parts: ChildrenEntry, itemSpec?: JobSpec): readonly number[] {
  const all = Array.from({ length: parts.states.size }, (_, index) => index);
  return all.filter((index) =>
    hasAnsweredApproval(itemSpec ?? (parts.steps[index] as Step).job, parts.states.get(index), parts.noteOf(index)),
  );
}

/** Whether a retry runs all items of a step, even those that succeeded. Naming a step does that by default. */
export function retriesAllItems(selection: ChildSelection): boolean {
  const { part, item, failedItemsOnly } = ownSelection(selection);
  return part !== undefined && item === undefined && !failedItemsOnly;
}

/** Returns the items that a retry runs again of a step whose items are workflows. */
export function retriedWorkflowItems(
  itemSpec: JobSpec,
  parts: ChildrenEntry,
  selection: ChildSelection,
): readonly number[] {
  const { part, fromTop } = ownSelection(selection);
  const answered = selection.asksAgain ? answeredChildren(parts, itemSpec) : [];
  if (part !== undefined) return [part, ...answered];
  const all = Array.from({ length: parts.states.size }, (_, index) => index);
  const notSkipped = all.filter((index) => parts.states.get(index) !== 'skipped');
  const unsuccessful = notSkipped.filter((index) => isUnsuccessful(parts, index));
  return fromTop || unsuccessful.length + answered.length === 0 ? notSkipped : [...unsuccessful, ...answered];
}

/**
 * Returns what a retry selects among the child jobs of its retried child at `index`. `mayResume` is false if a step
 * upstream of that child runs again too.
 */
export function selectionInside(selection: ChildSelection, index: number, mayResume: boolean): ChildSelection {
  const { reaskedSteps, asksAgain, ...named } = selection;
  const inside = namedInside(named, index, mayResume);
  return asksAgain || reaskedSteps?.includes(index) ? { ...inside, asksAgain: true } : inside;
}

function namedInside(selection: ChildSelection, index: number, mayResume: boolean): ChildSelection {
  const { within = [], part, item, failedItemsOnly } = selection;
  if (selection.fromTop || !mayResume) return { fromTop: true };
  if (within.length > 0) return within[0] === index ? { ...selection, within: within.slice(1) } : {};
  if (part !== index) return {};
  if (item !== undefined) return { part: item, ...(failedItemsOnly && { failedItemsOnly }) };
  return failedItemsOnly ? {} : { fromTop: true };
}

/** Returns what a selection means for a parent's own child jobs. On the way to an inner workflow, it names only one. */
export function ownSelection(selection: ChildSelection): ChildSelection {
  const part = selection.within?.[0];
  return part === undefined ? selection : { part, failedItemsOnly: true };
}

/** An inner step or item is `waiting` if an earlier retry has reset it, and was stopped before its parent got a job. */
function isUnsuccessful(parts: ChildrenEntry, index: number): boolean {
  return ['failed', 'cancelled', 'waiting'].includes(parts.states.get(index)) || parts.containsAllowedFailure(index);
}
