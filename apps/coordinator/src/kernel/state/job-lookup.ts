import type { AttemptRecord, JobRecord } from '@synod/jobs';
import { FINAL_JOB_STATES } from '@synod/jobs';

export function isFinal(job: JobRecord): boolean {
  return FINAL_JOB_STATES.has(job.state);
}

export function lastAttempt(job: JobRecord): AttemptRecord | undefined {
  return job.attempts.at(-1);
}
