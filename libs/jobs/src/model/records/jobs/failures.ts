import type { AttemptEnd, JobRecord } from './job.js';
import { endedAfterCancel } from './phase.js';

/** The fields that tell how a job has ended. */
interface Outcome extends Pick<JobRecord, 'state' | 'cancelRequested' | 'cancelReason'> {
  readonly attempts: readonly { readonly end: AttemptEnd | undefined }[];
}

/** Whether the job has failed with an error that is one of its handler's normal answers, such as "out of stock". */
export function hasFailedAsExpected(job: Outcome): boolean {
  if (job.state !== 'failed' || job.attempts.at(-1)?.end?.expectedError !== true) return false;
  // A job that was retried can fail without another attempt. It then has a reason of its own.
  return job.cancelReason === '' || endedAfterCancel(job);
}

/** Whether the job has ended in a way that somebody should look into, and that a redrive tries again. */
export function isDeadLetter(job: Outcome): boolean {
  return job.state === 'expired' || (job.state === 'failed' && !hasFailedAsExpected(job));
}
