import type { CommandReply, StoredReply } from '../../model/commands/replies.js';
import { mintJobId } from '../../model/records/jobs/job-id.js';
import type { JobId } from '../../model/records/jobs/job.js';

/** Expands the stored reply to a submission into one job id for each of its specs. */
export function submittedJobs(
  groupId: number,
  { slot, firstIndex, count, replayed, duplicates, handlerConflict }: Extract<StoredReply, { type: 'submittedRange' }>,
): Extract<CommandReply, { type: 'jobsSubmitted' }> {
  const jobIds: JobId[] = [];
  let nextIndex = firstIndex;
  for (let at = 0; at < count; at += 1) jobIds.push(duplicates?.[at] ?? mintJobId(groupId, slot, nextIndex++));
  if (duplicates === undefined) return { type: 'jobsSubmitted', jobIds, replayed };
  const positions = Object.keys(duplicates).map(Number);
  return {
    type: 'jobsSubmitted',
    jobIds,
    replayed,
    duplicates: positions,
    ...(handlerConflict && { handlerConflict }),
  };
}
