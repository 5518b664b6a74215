import type { DuplicatePolicy } from '@synod/client';

/** Tells the user that a submission added no job, because the job `jobId` has its unique key. */
export function duplicateText(jobId: string, policy?: DuplicatePolicy): string {
  if (policy === 'drop')
    return `duplicate: job ${jobId} has the same unique key and had not finished, so no job was added`;
  const outcome = policy === 'replace' ? 'it was replaced' : 'no job was added';
  return `duplicate: job ${jobId} has the same unique key and had not started, so ${outcome}`;
}
