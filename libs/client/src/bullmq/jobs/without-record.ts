// A full history drops the records of old jobs, but the cluster still counts those jobs, and their `jobId`s stay taken.
import type { JobSetFilter } from '../../index.js';
import type { Scope } from '../scope.js';

/** Deletes at most `limit` of the queue's finished jobs that have no record, and returns their ids in the cluster. */
export async function deleteWithoutRecord(
  { client, queue }: Scope,
  conditions: Pick<JobSetFilter, 'states' | 'uniqueKey' | 'untilMs'>,
  limit = Infinity,
): Promise<string[]> {
  const selection = { filter: { ...conditions, queue }, withoutRecord: true };
  const deletedIds: string[] = [];
  while (deletedIds.length < limit) {
    const found = await client.bulk.delete({ ...selection, dryRun: true });
    const deleted = await client.bulk.delete({
      ...selection,
      jobIds: found.jobIds.slice(0, limit - deletedIds.length),
    });
    deletedIds.push(...deleted.jobIds);
    if (!found.more || deleted.jobIds.length === 0) break;
  }
  return deletedIds;
}
