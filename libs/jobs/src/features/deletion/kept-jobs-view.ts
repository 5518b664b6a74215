import { isRemoved } from '../../life-cycle/keep-jobs.js';
import type { RemovableJob } from '../../life-cycle/keep-jobs.js';
import { reservedFor } from '../../life-cycle/reserved-keys.js';
import type { JobsState } from '../../model/jobs-state.js';
import { mintJobId, parseJobId } from '../../model/records/jobs/job-id.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { KeptOutcome } from '../../model/records/jobs/keep.js';

/** What the state knows of a kept job without its record. */
export interface KeptJobSummary {
  readonly jobId: JobId;
  readonly queue: string;
  /** The job's queue, and those of its kept steps. */
  readonly queues: readonly string[];
  readonly outcome: KeptOutcome;
  readonly finishedAtMs: number;
  /** Set for a workflow step. */
  readonly parentId: JobId | undefined;
}

/** The jobs that have ended under a keep policy or a queue's limit on jobs. */
export interface KeptJobsView {
  count(queue: string, outcome: KeptOutcome): number;
  find(jobId: JobId): KeptJobSummary | undefined;
  /** Returns the kept job whose removal frees this key or alias. For a workflow's key, that may be one of its steps. */
  holderOf(queue: string, uniqueKey: string): JobId | undefined;
  isRemoved(job: RemovableJob): boolean;
  /** All of these jobs that ended before the returned time are removed. */
  removedBeforeMs(queue: string, outcome: KeptOutcome): number;
}

export function keptJobsView(current: () => JobsState): KeptJobsView {
  return {
    count: (queue, outcome) => current().keptJobs.count(queue, outcome),
    find: (jobId) => summaryOf(current(), jobId),
    holderOf: (queue, uniqueKey) => holderOf(current(), queue, uniqueKey),
    isRemoved: (job) => isRemoved(current(), job),
    removedBeforeMs(queue, outcome) {
      const { keptJobs, timeMs, timeResets } = current();
      const oldest = keptJobs.oldest(queue, outcome);
      if (oldest === undefined) return timeMs;
      // After a reset of the cluster's time, later jobs may have earlier times.
      return oldest.slot <= (timeResets.oldest?.slot ?? 0) ? 0 : oldest.finishedAtMs;
    },
  };
}

function summaryOf({ keptJobs, options: { groupId } }: JobsState, jobId: JobId): KeptJobSummary | undefined {
  const id = parseJobId(jobId);
  const kept = id?.groupId === groupId ? keptJobs.find(id) : undefined;
  if (kept === undefined) return undefined;
  const { queue, outcome, finishedAtMs, parent } = kept;
  const queues = [...new Set([kept, ...keptJobs.stepsOf(kept)].map((job) => job.queue))];
  const parentId = parent && mintJobId(groupId, parent.slot, parent.index);
  return { jobId, queue, queues, outcome, finishedAtMs, parentId };
}

function holderOf(state: JobsState, queue: string, uniqueKey: string): JobId | undefined {
  const { keptJobs, options } = state;
  const reservation = reservedFor(state, { queue, uniqueKey })?.reservation;
  if (reservation === undefined) return undefined;
  const kept = keptJobs.find(reservation) ?? keptJobs.stepsOf(reservation).find(({ freesKey }) => freesKey);
  return kept && mintJobId(options.groupId, kept.slot, kept.index);
}
