import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { estimateBytes } from '@synod/jobs';
import type { FindJob } from '../state/job-lookup.js';

// A job's record takes between a few hundred bytes and several megabytes, so a number of records bounds neither the
// memory nor the time of a read.

/** The estimated size of the job records that one request may hold in memory. A search ends early at this size. */
export const MAX_HELD_BYTES = 16 * 2 ** 20;

/** The estimated size of the job records that are read before yielding to the event loop: some milliseconds of work. */
export const READ_BYTES_PER_TURN = 2 * 2 ** 20;

/** Wraps `findJob` for a request that looks up many jobs in turn, so that large records don't block the event loop. */
export function pacedFindJob(findJob: FindJob): FindJob {
  let bytes = 0;
  return async (jobId) => {
    const job = await findJob(jobId);
    bytes += estimateBytes(job);
    if (bytes >= READ_BYTES_PER_TURN) {
      bytes = 0;
      await yieldToEventLoop();
    }
    return job;
  };
}
