// A job's record takes between a few hundred bytes and several megabytes, so a number of records bounds neither the
// memory nor the time of a read.

/** The estimated size of the job records that one request may hold in memory. A search ends early at this size. */
export const MAX_HELD_BYTES = 16 * 2 ** 20;

/** The estimated size of the job records in one batch of a search: some milliseconds of work. */
export const READ_BATCH_BYTES = 2 * 2 ** 20;
