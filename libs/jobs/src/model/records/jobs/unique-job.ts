import { flag, labels, text, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { sinceWords } from '../../../record-declarations/since.js';

/**
 * With `keep`, a duplicate of the job that has never started is dropped, and with `replace` it replaces that job. With
 * `drop`, a duplicate of the started job is dropped too. With `allow`, the key serves only to find the job. The
 * policy `cancel` is like `replace`, and also cancels the started job.
 */
export const duplicatePolicy = sinceWords(
  { drop: 13, allow: 16, cancel: 17 },
  word('keep', 'replace', 'drop', 'allow', 'cancel'),
);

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
