import { labels, word } from '../../record-declarations/cells.js';
import type { ValueOf } from '../../record-declarations/shape.js';

/** Whether a duplicate is dropped, or replaces the job with its key that has never started. */
export const duplicatePolicy = word('keep', 'replace');

export const duplicateJobs = labels;
/** Maps the position of each duplicate in a submission to the id of the job that it was merged into. */
export type DuplicateJobs = ValueOf<typeof duplicateJobs>;
