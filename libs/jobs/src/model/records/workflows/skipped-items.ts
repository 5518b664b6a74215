// A loop over the items of another step skips those that have no result, so that an index means the same item in both
// steps (ADR 0077).
import type { ChildStates } from './child-states.js';
import { membersOf } from './result-values.js';
import type { ChildNote } from './workflow.js';

/** What the index of a skipped item counts towards `MAX_RESULT_UNITS`. Changing it needs a new feature level. */
export const SKIPPED_ITEM_UNITS = 5;

/** Many steps may read the same long list. */
const shortenedResults = new WeakMap<ChildNote, string>();

export function skippedIndexes(states: ChildStates | undefined): readonly number[] {
  if (states === undefined || states.counts.skipped === 0) return [];
  return Array.from({ length: states.size }, (_, index) => index).filter((index) => states.get(index) === 'skipped');
}

/**
 * Whether a step's list of results has a `null` that a step which collects them doesn't expect. With `allowFailure`,
 * the list may have such gaps anyway, and must match the step's outcomes.
 */
export function hasUnexpectedGaps({ skippedItems, outcomes }: ChildNote): boolean {
  return skippedItems !== undefined && outcomes === undefined;
}

export function resultWithoutGaps(note: ChildNote): string {
  const known = shortenedResults.get(note);
  if (known !== undefined) return known;
  const skipped = new Set(note.skippedItems);
  const members = membersOf(note.result).filter((_, index) => !skipped.has(index));
  const result = `[${members.join()}]`;
  shortenedResults.set(note, result);
  return result;
}

/** Returns a function that gives the position of an item in {@link resultWithoutGaps}. Call it with rising indexes. */
export function positionsWithoutGaps({ skippedItems = [] }: ChildNote): (index: number) => number {
  let gaps = 0;
  return (index) => {
    while ((skippedItems[gaps] ?? Infinity) < index) gaps += 1;
    return index - gaps;
  };
}
