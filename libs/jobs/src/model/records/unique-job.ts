import { flag, labels, text, word } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

/** Whether a duplicate is dropped, or replaces the job with its key that has never started. */
export const duplicatePolicy = word('keep', 'replace');

export const duplicateJobs = labels;
/** Maps the position of each duplicate in a submission to the id of the job that it was merged into. */
export type DuplicateJobs = ValueOf<typeof duplicateJobs>;

export const handlerConflict = record({
  uniqueKey: text,
  /** The handler of the duplicate. Empty if the duplicate is not a handler job. */
  handler: text,
  /** The handler that the pending job had. Empty if that was not a handler job. */
  pendingHandler: text,
  /** True if the duplicate replaced the pending job, and false if it was dropped. */
  replaced: flag,
});
/** A duplicate that was merged into a pending job of another handler. */
export type HandlerConflict = ValueOf<typeof handlerConflict>;
