import { count, only, optional, text, texts } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

// Workflows, arrays and broadcasts are parents: jobs that no worker runs. Their children (steps and array tasks) are
// ordinary jobs, created when their turn comes. Stored fields call a child a `part`.

/**
 * An internal worker label that workflow steps and array tasks require, so that they go only to workers that support
 * them. A worker gets the label by declaring that support when it connects. Users can't set it.
 */
export const CHILD_JOBS_LABEL = '!parts';

/**
 * The most items that a `forEach` may iterate over. Job arrays above this size are also treated differently: they don't
 * keep a record of every task, and don't collect the tasks' results into a list.
 */
export const MAX_ITEMS = 10_000;

/**
 * The limit on the total length of the step results that one workflow stores, in UTF-16 code units. Results are sent to
 * workers along with later steps, so they must fit into one message.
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
   * Set on the tasks of an array that has more than {@link MAX_ITEMS} tasks. Their routine progress is left out of
   * events and job listings. Otherwise a million tasks would crowd all other jobs out of the event buffer and the job
   * history.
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
  /** One value per child job: its item for a `forEach`, or its worker's id for a broadcast. */
  items: texts,
  /** Why the parent fails. Once this is set, the remaining children are cancelled. */
  failure: text,
  /**
   * When to try again to create child jobs, after a limit or a lack of workers prevented it. 0 if no retry is pending.
   */
  resumeAtMs: count,
  /** When the workflow times out. 0 means never. */
  deadlineMs: count,
  /**
   * The number of child jobs that were left failed when this job was last retried. They don't count towards
   * `maxFailed`.
   */
  failedBefore: count,
});
/** The progress of a parent's children. */
export type ChildrenRecord = ValueOf<typeof childrenRecord>;

/**
 * Returns the number of the block of 64 consecutive child jobs that contains `index`. The job history's search index
 * stores this number instead of each child's index, which keeps it small.
 */
export function childGroupOf(index: number): number {
  return index >> 6;
}

/**
 * Returns a child job's name within its parent: the step name or the array index. Users address the child as
 * `PARENT_ID.NAME`.
 */
export function childName({ step, index }: ChildPlace): string {
  return step ?? String(index);
}
