import { count, only, optional, text, texts } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

// A workflow, an array and a broadcast are parents: jobs that no worker runs. Their parts are ordinary jobs, made when their turn comes.

/** A worker label that parts need. No user can give it: a worker has it when its Hello says that it runs parts. */
export const PARTS_LABEL = '!parts';

/** Items of a `forEach`. Of an array up to this size every index leaves a record, and its results are joined. */
export const MAX_ITEMS = 10_000;

/** What one parent keeps of results for later steps, in UTF-16 units. All of it fits one assignment. */
export const MAX_RESULT_UNITS = 2 * 2 ** 20;

export const arraySpec = record({
  /** 0 with `forEach` or `broadcast`, which find it out. */
  size: count,
  /** Indexes that are under way at once; 0: no limit. */
  maxRunning: count,
  /** When this many have failed, the rest is cancelled; 0: never. */
  maxFailed: count,
});
export type ArraySpec = ValueOf<typeof arraySpec>;

export const childPlace = record({
  parent: text,
  /** In the array, or among the steps. */
  index: count,
  /** Its name, if it is a step. */
  step: optional(text),
  /**
   * Of an array beyond {@link MAX_ITEMS}. Watchers and lists are spared its ordinary course: a million would push all else out of the events
   * that are kept, and out of history.
   */
  quiet: optional(only(true)),
});
/** Which part of which parent a job is. */
export type ChildPlace = ValueOf<typeof childPlace>;

const childNote = record({
  index: count,
  /** Of a step that was made. */
  jobId: text,
  /** Why a step didn't succeed. */
  reason: text,
  /** Kept only where a later step may read it. */
  result: text,
});
export type ChildNote = ValueOf<typeof childNote>;

export const childrenRecord = record({
  size: count,
  /** As `ChildStates` writes them. */
  states: texts,
  /** By rising index. */
  notes: list(childNote),
  /** By index: the items of a `forEach`, or the workers of a broadcast. */
  items: texts,
  /** Why the parent fails. Once it is set, what is left is cancelled. */
  failure: text,
  /** When parts are made that had to be put off; 0: none were. */
  resumeAtMs: count,
  /** When a workflow runs out of time; 0: never. */
  deadlineMs: count,
  /** Indexes that stayed failed when another was retried: they don't count towards `maxFailed`. */
  failedBefore: count,
});
/** How far the parts of a parent are. */
export type ChildrenRecord = ValueOf<typeof childrenRecord>;

/** Indexes are looked for in groups, so that a block of history has few terms. */
export function childGroupOf(index: number): number {
  return index >> 6;
}

/** What follows the dot in `ID.load` and `ID.17`. */
export function partName({ step, index }: ChildPlace): string {
  return step ?? String(index);
}
