import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { KeyInQueue } from '../../model/tables/jobs/unique-keys.js';

/**
 * Returns a refusal if an unfinished job has this unique key. A job that is retried or moved has its own id and past,
 * so it can't be merged into that job as a submission is.
 */
export function refuseTakenKey(state: JobsState, key: KeyInQueue): StoredReply | undefined {
  const holder = state.jobs.unique.holder(key);
  return holder && { type: 'refused', refusal: { code: 'uniqueKeyTaken', jobId: holder.jobId, queue: key.queue } };
}
