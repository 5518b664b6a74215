import { isRemoved } from '../../life-cycle/keep-jobs.js';
import type { RemovableJob } from '../../life-cycle/keep-jobs.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { KeptOutcome } from '../../model/records/jobs/keep.js';

/** The jobs that have ended under a keep policy or a queue's limit on jobs. */
export interface KeptJobsView {
  count(queue: string, outcome: KeptOutcome): number;
  isRemoved(job: RemovableJob): boolean;
  /** All of these jobs that ended before the returned time are removed. */
  removedBeforeMs(queue: string, outcome: KeptOutcome): number;
}

export function keptJobsView(current: () => JobsState): KeptJobsView {
  return {
    count: (queue, outcome) => current().keptJobs.count(queue, outcome),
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
