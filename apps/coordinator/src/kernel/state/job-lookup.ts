import { FINAL_JOB_STATES } from '@synod/jobs';
import type { AttemptRecord, JobId, JobRecord } from '@synod/jobs';

export function isFinal(job: Pick<JobRecord, 'state'>): boolean {
  return FINAL_JOB_STATES.has(job.state);
}

export function lastAttempt(job: JobRecord): AttemptRecord | undefined {
  return job.attempts.at(-1);
}

/**
 * An attempt of a job that was looked up. A retried workflow step or array task also lists the attempts of the jobs that
 * ran it before, and `jobId` then names that job.
 */
export type FoundAttempt = AttemptRecord & { readonly jobId?: JobId };

/** Finds a job in the active state or among the finished jobs. It starts with `findOwnJob`, and so paces a loop. */
export type FindJob = (jobId: JobId) => Promise<JobRecord | undefined>;
