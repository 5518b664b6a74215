import type { BulkResult, Job, JobSelection } from '../../index.js';
import { chunksOf } from '../lists.js';
import type { Scope } from '../scope.js';

/** How many jobs one request names. A coordinator changes that many well within a call's deadline. */
export const JOBS_PER_REQUEST = 1_000;

/**
 * Applies one of the cluster's bulk actions to jobs, in their order. The action skips a job that has changed since it
 * was read. Returns the ids of the jobs that it has changed.
 */
export async function actOnUnchanged(
  jobs: readonly Pick<Job, 'jobId' | 'revision'>[],
  action: (selection: JobSelection) => Promise<BulkResult>,
): Promise<Set<string>> {
  const changedIds = new Set<string>();
  for (const chunk of chunksOf(jobs, JOBS_PER_REQUEST)) {
    const result = await action({
      jobIds: chunk.map(({ jobId }) => jobId),
      ifRevisions: chunk.map(({ revision }) => revision),
    });
    for (const jobId of result.jobIds) changedIds.add(jobId);
  }
  return changedIds;
}

/** Deletes the finished jobs that have not changed since they were read, and returns their ids. */
export function deleteFinished({ client }: Scope, jobs: readonly Job[]): Promise<Set<string>> {
  return actOnUnchanged(jobs, (selection) => client.bulk.delete({ ...selection, immediate: true }));
}
