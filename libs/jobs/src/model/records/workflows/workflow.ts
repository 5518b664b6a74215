import {
  added,
  count,
  flag,
  integer,
  only,
  optional,
  orUndefined,
  text,
  texts,
  word,
} from '../../../record-declarations/cells.js';
import { hashedOnce, lazy, list, record } from '../../../record-declarations/records.js';
import type { Shape, ValueOf } from '../../../record-declarations/shape.js';
import { signalRecord } from './signal.js';
import { awaitedRun } from '../schedules/awaited-run.js';
import { heldBack, waitUse } from '../schedules/day-uses.js';
import { journal } from '../journals/journal.js';
import { turnState } from '../schedules/run-lanes.js';
import { output, valueRef } from '../values/value-ref.js';

// Workflows, arrays and broadcasts are parents: jobs that no worker runs. Their children (steps and array tasks) are
// ordinary jobs, created when their turn comes. Stored fields call a child a `part`.

/**
 * An internal label that marks a worker as able to run workflow steps and array tasks. Those jobs require the label, so
 * they never go to a worker that can't run them. A worker gets the label by declaring this ability when it connects.
 * Users can't set the label.
 */
export const CHILD_JOBS_LABEL = '!parts';

/**
 * The most items that a `forEach` may iterate over. The same number marks a job array as large. A larger array keeps no
 * record of every task, and doesn't collect its tasks' results into a list.
 */
export const MAX_ITEMS = 10_000;

/**
 * The most text that one workflow may store as the results of its steps, in UTF-16 code units. A later step receives
 * these results in its assignment, so they must fit into one message to the worker. References to stored results and
 * to outputs count too.
 */
export const MAX_RESULT_UNITS = 2 * 2 ** 20;

export const arraySpec = record({
  /**
   * The number of tasks in the array. It is 0 if the array uses `forEach` or `broadcast`, because the number is then
   * known only at run time.
   */
  size: count,
  /** The most tasks that are ready or running at once. 0 means no limit. */
  maxRunning: count,
  /** When this many tasks have failed, the remaining tasks are cancelled. 0 means no limit. */
  maxFailed: count,
});
export type ArraySpec = ValueOf<typeof arraySpec>;

/** The job that last ran a workflow step or array task, and the number of its last attempt. */
const lastRun = record({ jobId: text, lastAttempt: count });

export const childPlace = record({
  parent: text,
  /** The child job's index among the tasks of its array, or among the steps of its workflow. */
  index: count,
  /** The name of the workflow step. Absent if the child job is a task of an array. */
  step: optional(text),
  /**
   * Set on the tasks of an array that has more than {@link MAX_ITEMS} tasks. Their routine progress is left out of
   * events and job listings. Otherwise a million tasks would crowd all other jobs out of the event buffer and the job
   * history.
   */
  quiet: optional(only(true)),
  /**
   * The job that ran this step or task before its parent was retried. Attempt numbers continue from that job. Available
   * since feature level 10.
   */
  previous: added(lastRun),
  /**
   * The schedule that submitted the workflow or array, so that filters can find its child jobs. A child job has no
   * firing of its own, because it doesn't count as a run of the schedule. Available since feature level 10.
   */
  scheduleId: added(text),
  /** The day that a `wait` step with a schedule waits for. Available since feature level 13. */
  awaited: added(awaitedRun, 'awaited'),
  /**
   * For a job inside a nested workflow, the jobs above its parent, with the outermost one last. A run may have too many
   * inner parents for a deletion to name them all. Available since feature level 18.
   */
  outerIds: added(texts, 'outerIds'),
});
/** Says which workflow or array a child job belongs to, and which step or task it is. */
export type ChildPlace = ValueOf<typeof childPlace>;

const missingJournal = word('dropped', 'lost');
/**
 * Why a parent doesn't have a journal that a child job wrote. It was `dropped` because the child succeeded or a
 * corrected spec changed its input. It was `lost` for lack of room, and a retry is then refused unless it is `fresh`.
 */
export type MissingJournal = ValueOf<typeof missingJournal>;

/** The fields of a note with which a child's next job continues the journal. Available since feature level 13. */
const journalFields = {
  /** The journal of a child that didn't succeed, without its scope. Absent while the child has an unfinished job. */
  journal: added(hashedOnce(journal), 'journal'),
  /** The scope of the child's keys, if it isn't the default. For a step with items, the prefix of each item's scope. */
  journalScope: added(text, 'journalScope'),
};

const keptValues = record({
  /** In the note of a step with items, the index of the item that has stored these values. */
  item: optional(count),
  /** The result. The note's own `result` is then empty, or has `null` for the item. */
  result: optional(valueRef),
  outputs: optional(list(output)),
  /** How an agent has altered the result, if the cluster has seen its text. Available since feature level 15. */
  alteration: added(word('masked', 'truncated'), 'alteration'),
});
/** What one successful job has put into the value store. Available since feature level 14. */
export type KeptValues = ValueOf<typeof keptValues>;

const valueFields = {
  /** The values of the child job, or those of a step's items in their order. If present, the list is not empty. */
  values: added(hashedOnce(list(keptValues)), 'values'),
};

const taskNote = record({
  index: count,
  /** The id of the step's job, once the job has been created. */
  jobId: text,
  /** Why a step didn't succeed. */
  reason: text,
  /** The child job's result. Stored only if a later workflow step may read it. */
  result: text,
  /** Kept through a retry, which links the next job of this child to it. Available since feature level 10. */
  lastRun: added(lastRun),
});

/** The progress of the child jobs of a step: its items, array tasks or workers, or the steps of a nested workflow. */
export interface TasksRecord {
  readonly size: number;
  /** The state of each child job, in the encoding of the class `ChildStates`. */
  readonly states: readonly string[];
  readonly notes: readonly ChildNote[];
  /** For a broadcast, the worker of each task. Other items are not stored, because the step's spec determines them. */
  readonly workerIds: readonly string[];
  /** As in `ChildrenRecord`. */
  readonly missingJournal?: MissingJournal;
  /** Set if the child jobs are steps. Available since feature level 18. */
  readonly isWorkflow?: true;
}

const innerTasks: Shape<TasksRecord> = lazy(() => tasksRecord);

const childNote = record({
  ...taskNote.fields,
  /**
   * How the tasks of a step or the steps of a nested workflow ended, so that a retry can leave out those that succeeded. Absent while the step has an
   * unfinished job, which holds the progress itself. Available since feature level 10.
   */
  tasks: added(innerTasks),
  /**
   * The signal of a `wait` step. It has its data only until the step's turn. A retry of the step removes it. Available
   * since feature level 10.
   */
  signal: added(signalRecord),
  /** The keys of a `wait` step's last signals. Kept through a retry. Available since feature level 10. */
  signalKeys: added(texts),
  /** The day that a `wait` step with a schedule waits for. A retry of the step removes it. Available since feature level 13. */
  awaited: added(awaitedRun, 'awaited'),
  /**
   * Set if the step has ended with failures that `allowFailure` permits: the number of such items, or 1 for a step
   * without items. Available since feature level 13, like `outcomes`.
   */
  allowedFailures: added(count, 'allowedFailures'),
  /** How each item of a step with `allowFailure` ended, as later steps receive it. See `outcomesText`. */
  outcomes: added(text, 'outcomes'),
  ...journalFields,
  /** Set only for a step. Available since feature level 13. */
  missingJournal: added(missingJournal, 'missingJournal'),
  /** The keys of the last signals for a step's handler. Kept through a retry. Available since feature level 13. */
  handlerSignalKeys: added(texts, 'handlerSignalKeys'),
  ...valueFields,
  /** Set if a retry has marked the step as succeeded. `reason` then says who did. Available since feature level 14. */
  markedSucceeded: added(only(true), 'markedSucceeded'),
  /**
   * Set for a wait for a schedule that has succeeded at feature level 14 or later, and from level 15 for one that the run
   * has passed in another way. A retry of the step removes it.
   */
  use: added(waitUse, 'use'),
  /** The indexes of the step's skipped items, which are `null` in `result`. Available since feature level 15. */
  skippedItems: added(hashedOnce(list(count)), 'skippedItems'),
  /** How many steps and items have failed with `allowFailure` inside a nested workflow that has succeeded. */
  innerFailures: added(count, 'innerFailures'),
  /**
   * Set if there was no room for `tasks`, so that resuming the child would repeat work. Only nested workflows and the
   * steps inside them have this field and the last one. Available since feature level 18.
   */
  hasLostProgress: added(only(true), 'hasLostProgress'),
  /** Set if a nested workflow has succeeded, but the step that it returns has no result. Available since feature level 18. */
  lacksResult: added(only(true), 'lacksResult'),
  /** The indexes of the step's items that have `lacksResult`. They are `null` in `result`. Available since feature level 18. */
  emptyItems: added(hashedOnce(list(count)), 'emptyItems'),
  /** The revision of a step that was changed before its turn. Available since feature level 19. */
  revision: added(count, 'revision'),
  /**
   * Whether a secret was masked in the result, or in that of any item. It is false only for a result that has the text
   * of the mask for another reason. Read it with `hasMaskedResult`. Available since feature level 19.
   */
  resultMasked: added(flag, 'resultMasked'),
});
export type ChildNote = ValueOf<typeof childNote>;

const tasksRecord = hashedOnce(
  record({
    size: count,
    states: texts,
    // A field keeps the position at which it first appears here, and those before `childNote` were released in this order.
    notes: list(record({ ...taskNote.fields, ...journalFields, ...valueFields, ...childNote.fields })),
    workerIds: texts,
    missingJournal: added(missingJournal, 'missingJournal'),
    isWorkflow: added(only(true), 'isWorkflow'),
  }),
);

const pendingChange = record({
  priority: orUndefined(integer),
  queue: orUndefined(text),
  /** The index of the first child job that has yet to be changed. */
  nextIndex: count,
});
/** A parent's new priority or queue, which has not reached all of its child jobs yet. */
export type PendingChange = ValueOf<typeof pendingChange>;

export const childrenRecord = record({
  size: count,
  /** The state of each child job, in the encoding of the class `ChildStates`. */
  states: texts,
  /**
   * Extra details about individual child jobs: job id, failure reason and result. Sorted by child index. A child
   * without such details has no entry.
   */
  notes: list(childNote),
  /**
   * For a `forEach`, the item that each child job processes. For a broadcast, the id of the worker that each child job
   * runs on.
   */
  items: texts,
  /** The reason why the workflow or array has failed. Once this is set, its remaining child jobs are cancelled. */
  failure: text,
  /**
   * When to try again to create child jobs, after a limit or a lack of workers prevented it. 0 if no retry is pending.
   */
  resumeAtMs: count,
  /** When the workflow times out or, once it is stopped, when it next gives up on a clean-up step. 0 means never. */
  deadlineMs: count,
  /**
   * How many child jobs stayed failed when their parent job was last retried. These old failures don't count towards
   * the array's `maxFailed` limit.
   */
  failedBefore: count,
  /**
   * When the workflow was cancelled or timed out. Set only if clean-up steps were left to run at that time. Available
   * since feature level 10.
   */
  stoppedAtMs: added(count),
  /**
   * When the first child job was assigned to a worker, counting from the parent's last retry. 0 until then. Absent if
   * the parent started below feature level 10.
   */
  startedAtMs: added(count),
  /** Set once an unfinished run has given up its turn. Available since feature level 13. */
  turn: added(turnState, 'turn'),
  /** The prefix of each child's key scope, if it isn't the default. Available since feature level 13. */
  journalScope: added(text, 'journalScope'),
  /** Set if any task's journal is missing, where `lost` takes precedence. Available since feature level 13. */
  missingJournal: added(missingJournal, 'missingJournal'),
  /** Available since feature level 14. */
  pendingChange: added(pendingChange, 'pendingChange'),
  /** Available since feature level 14. */
  heldBack: added(heldBack, 'heldBack'),
  /** Set once the notes have had no room for some values of child jobs. Available since feature level 15. */
  hasUnkeptValues: added(only(true), 'hasUnkeptValues'),
  /**
   * In an outermost job, digests of the keys of the latest signals for its items and inner steps, oldest first. Kept
   * through a retry. Available since feature level 19.
   */
  innerSignalKeys: added(hashedOnce(texts), 'innerSignalKeys'),
});
/** The progress of the child jobs of one workflow, array or broadcast. */
export type ChildrenRecord = ValueOf<typeof childrenRecord>;

/**
 * Returns which block of 64 consecutive child jobs contains the child with this `index`. The job history's search index
 * stores block numbers instead of child indexes, so that the search index stays small.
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

/** Returns the ids of the jobs above a child job that its place names, beginning with its parent. */
export function namedAncestorsOf({ parent, outerIds = [] }: ChildPlace): readonly string[] {
  return [parent, ...outerIds];
}
