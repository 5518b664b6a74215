import { count, only, optional, text, texts } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

// Workflows, arrays and broadcasts are parents: jobs that no worker runs. Their children (steps and array tasks) are
// ordinary jobs, created when their turn comes. Stored fields call a child a `part`.

/**
 * The worker label that child jobs require. Users can't set it: a worker gets it when its Hello declares support for
 * child jobs.
 */
export const CHILD_JOBS_LABEL = '!parts';

/**
 * The most items of a `forEach`. Also the largest array for which every task's record is kept and the tasks' results
 * are joined into a list.
 */
export const MAX_ITEMS = 10_000;

/**
 * The most result text that one parent job keeps for later steps, in UTF-16 units. The limit ensures that all of the
 * results fit into the message that assigns a step to a worker.
 */
export const MAX_RESULT_UNITS = 2 * 2 ** 20;

export const arraySpec = record({
  /** The number of tasks. 0 with `forEach` or `broadcast`, which determine the size at run time. */
  size: count,
  /** The most tasks that are ready or running at once. 0 means no limit. */
  maxRunning: count,
  /** When this many tasks have failed, the remaining tasks are cancelled. 0 means no limit. */
  maxFailed: count,
});
export type ArraySpec = ValueOf<typeof arraySpec>;

export const childPlace = record({
  parent: text,
  /** The child's index in the array, or among the workflow's steps. */
  index: count,
  /** The step's name, if the child is a step. */
  step: optional(text),
  /**
   * Set for the tasks of an array larger than {@link MAX_ITEMS}. Their routine progress is left out of events and
   * listings, because a million tasks would push everything else out of the kept events and out of history.
   */
  quiet: optional(only(true)),
});
/** Identifies a child job's parent and its position in that parent. */
export type ChildPlace = ValueOf<typeof childPlace>;

const childNote = record({
  index: count,
  /** The id of the step's job, once the job has been created. */
  jobId: text,
  /** Why a step didn't succeed. */
  reason: text,
  /** The child's result. Stored only if a later step may read it. */
  result: text,
});
export type ChildNote = ValueOf<typeof childNote>;

export const childrenRecord = record({
  size: count,
  /** The children's states, as encoded by `ChildStates`. */
  states: texts,
  /** Job ids, reasons and results of the children that have any, sorted by index. */
  notes: list(childNote),
  /** By index: the items of a `forEach`, or the workers of a broadcast. */
  items: texts,
  /** Why the parent fails. Once this is set, the remaining children are cancelled. */
  failure: text,
  /** When to resume creating children that were deferred. 0 if none were. */
  resumeAtMs: count,
  /** When the workflow times out. 0 means never. */
  deadlineMs: count,
  /** The number of tasks that stayed failed when another task was retried. They don't count towards `maxFailed`. */
  failedBefore: count,
});
/** The progress of a parent's children. */
export type ChildrenRecord = ValueOf<typeof childrenRecord>;

/**
 * Returns the group of 64 consecutive children that a child belongs to. The job history indexes children by group
 * rather than individually, which keeps its search index small.
 */
export function childGroupOf(index: number): number {
  return index >> 6;
}

/** Returns a child's step name or index, which follows the dot in `ID.load` and `ID.17`. */
export function childName({ step, index }: ChildPlace): string {
  return step ?? String(index);
}
