import { ChildStates } from './child-states.js';
import type { PartState } from './child-states.js';
import type { JobRecord } from '../jobs/job.js';
import { excerpt, membersOf } from './result-values.js';
import { MAX_ITEMS } from './workflow.js';
import type { ChildNote, TasksRecord } from './workflow.js';

// A step with `allowFailure` may fail, wholly or in some items, without failing its workflow (ADR 0077). The texts below
// are stored in the state, so changing one needs a new feature level.

/** Later steps receive the outcomes of a step's items like a result, under the step's name with this suffix. */
export const OUTCOMES_SUFFIX = '.outcomes';

const MAX_NAMED_ITEMS = 3;

/** The tasks of a finished step. `items` is empty for a plain array. */
interface EndedItems {
  readonly states: ChildStates;
  readonly items: readonly string[];
}

interface ItemOutcome {
  readonly index: number;
  readonly item: string | undefined;
  readonly state: PartState;
}

/** Returns how many steps and items of a workflow, or how many items of a step, have failed with `allowFailure`. */
export function countAllowedFailures({ state, part, parts }: Pick<JobRecord, 'state' | 'part' | 'parts'>): number {
  if (parts === undefined) return 0;
  // The failures of steps are in their notes. Those of items are only in the states.
  const isNoted = part === undefined || parts.notes.some(({ allowedFailures }) => allowedFailures !== undefined);
  const ofItems = isNoted || state !== 'succeeded' ? 0 : new ChildStates(parts.size, parts.states).unsuccessful;
  return sumAllowedFailures(parts.notes) + ofItems;
}

export function sumAllowedFailures(notes: readonly ChildNote[]): number {
  return notes.reduce((sum, { allowedFailures = 0, innerFailures = 0 }) => sum + allowedFailures + innerFailures, 0);
}

/**
 * Returns the JSON list that says how each item ended, in the order of the step's result. Returns undefined for an
 * array that is too large to have its results collected.
 */
export function outcomesText({ states, items }: EndedItems): string | undefined {
  if (states.size > MAX_ITEMS) return undefined;
  const outcomeAt = (index: number): ItemOutcome => {
    const state = states.get(index);
    return { index, item: state === 'skipped' ? undefined : items[index], state };
  };
  return JSON.stringify(Array.from({ length: states.size }, (_, index) => outcomeAt(index)));
}

/** Returns the positions in a step's result that stand for items which didn't succeed. */
export function failedItemIndexes({ allowedFailures, outcomes, skippedItems }: ChildNote): ReadonlySet<number> {
  if (allowedFailures === undefined || outcomes === undefined) return new Set(skippedItems);
  const all = JSON.parse(outcomes) as readonly ItemOutcome[];
  return new Set(all.filter(({ state }) => state !== 'succeeded').map(({ index }) => index));
}

/** Whether the item at `index` of a step with `allowFailure` has failed, and was not skipped or cancelled. */
export function hasItemFailed({ outcomes = '[]' }: ChildNote, index: number): boolean {
  return (JSON.parse(outcomes) as readonly ItemOutcome[])[index]?.state === 'failed';
}

/** Returns the indexes of a step's items that have no result. A later `forEach` skips those items. */
export function indexesWithoutResult(note: ChildNote): ReadonlySet<number> {
  const failed = failedItemIndexes(note);
  return note.emptyItems === undefined ? failed : new Set([...failed, ...note.emptyItems]);
}

/**
 * Returns a step's tasks in the form that the step's `note` keeps for a retry. After allowed failures, the note's own
 * result already lists the results of the tasks, and the note has their values. A second copy might not fit, and the retry would repeat all tasks.
 */
export function withoutListedResults(tasks: TasksRecord, note: ChildNote): TasksRecord {
  if (!listsTaskResults(note)) return tasks;
  const notes = tasks.notes
    .filter(
      ({ lastRun, journal, journalScope, tasks, innerFailures, hasLostProgress, lacksResult, resultMasked }) =>
        (lastRun ?? journal ?? journalScope ?? tasks ?? innerFailures ?? hasLostProgress ?? lacksResult) !==
          undefined || resultMasked !== undefined,
    )
    .map(({ values: _, ...task }) => ({ ...task, result: '' }));
  return { ...tasks, notes };
}

/** Returns the tasks that a step's note keeps, with the results that {@link withoutListedResults} has left out. */
export function keptTasksOf(note: ChildNote): TasksRecord | undefined {
  const { tasks } = note;
  if (tasks === undefined || !listsTaskResults(note)) return tasks;
  const kept = new Map(tasks.notes.map((task) => [task.index, task]));
  const valuesByItem = new Map(note.values?.map(({ item, ...values }) => [item, [values]]));
  const notes = membersOf(note.result).flatMap((result, index) => {
    const task = kept.get(index);
    const values = valuesByItem.get(index);
    if (values !== undefined)
      return { index, jobId: '', reason: '', ...task, result: result === 'null' ? '' : result, values };
    return result === 'null' ? (task ?? []) : { index, jobId: '', reason: '', ...task, result };
  });
  return { ...tasks, notes };
}

function listsTaskResults({ allowedFailures, outcomes }: ChildNote): boolean {
  return allowedFailures !== undefined && outcomes !== undefined;
}

/** Names the first items that didn't succeed, as in `1 of 10 items failed: "bus" (index 3)`. */
export function failedItemsText({ states, items }: EndedItems): string {
  const { failed, cancelled } = states.counts;
  const names = firstFailedIndexes(states).map((index) => {
    const item = items[index];
    return item === undefined ? `index ${index}` : `${JSON.stringify(excerpt(item))} (index ${index})`;
  });
  const unnamed = failed + cancelled - names.length;
  const ending = cancelled === 0 ? 'failed' : 'failed or were cancelled';
  const more = unnamed === 0 ? '' : ` and ${unnamed} more`;
  return `${failed + cancelled} of ${states.size} items ${ending}: ${names.join(', ')}${more}`;
}

function firstFailedIndexes(states: ChildStates): readonly number[] {
  const indexes: number[] = [];
  for (const { from, length, state } of states.runs()) {
    if (state === 'succeeded' || state === 'skipped') continue;
    for (let index = from; index < from + length; index += 1) {
      indexes.push(index);
      if (indexes.length === MAX_NAMED_ITEMS) return indexes;
    }
  }
  return indexes;
}
