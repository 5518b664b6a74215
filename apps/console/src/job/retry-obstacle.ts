import type { Job } from '../api/types.js';
import { hasEnded } from '../text/jobs.js';

export type RetryObstacle = 'unfinished' | 'runUnfinished' | 'replaced' | 'removed' | 'filesNotKept' | 'itemSkipped';

/** Returns why the cluster would refuse every kind of retry of a job. `run` is its outermost job, or the job itself. */
export function retryObstacleOf(job: Job, run: Job): RetryObstacle | undefined {
  if (!hasEnded(job)) return 'unfinished';
  if (job.replacedBy) return 'replaced';
  if (job.removed || run.removed) return 'removed';
  if (job.filesNotKept || run.filesNotKept) return 'filesNotKept';
  if (!hasEnded(run)) return 'runUnfinished';
  return job.skipped && /^\d+$/.test(job.part ?? '') ? 'itemSkipped' : undefined;
}

/** Whether the handler has undone its work. A plain retry would continue that work, so the job can only start over. */
export function isCleanedUp({ cleanUp }: Job): boolean {
  return cleanUp?.state === 'finished' || cleanUp?.state === 'overlapped';
}
