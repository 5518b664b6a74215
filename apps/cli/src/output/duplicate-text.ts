import type { JobSpec, SynodClient } from '@synod/client';

/** Tells the user that a submission added no job, because the job `jobId` has its unique key. */
export async function duplicateText(
  client: Pick<SynodClient, 'get'>,
  jobId: string,
  { onDuplicate, uniqueForMs }: Pick<JobSpec, 'onDuplicate' | 'uniqueForMs'> = {},
): Promise<string> {
  // A reserved key outlives its job's record, and the submission has succeeded even if this read fails.
  const job = await client.get(jobId).catch(() => undefined);
  const start = `duplicate: job ${jobId} has the same unique key`;
  if (job === undefined || uniqueForMs || job.spec.uniqueForMs) {
    const state = job === undefined ? '' : ` (state: ${job.state})`;
    const replacement = onDuplicate === 'replace' ? '; it was replaced only if it had never started' : '';
    return `${start}${state}, so no job was added${replacement}`;
  }
  if (onDuplicate === 'drop') return `${start} and had not finished, so no job was added`;
  const isReplaced = onDuplicate === 'replace' || onDuplicate === 'cancel';
  return `${start} and had not started, so ${isReplaced ? 'it was replaced' : 'no job was added'}`;
}
