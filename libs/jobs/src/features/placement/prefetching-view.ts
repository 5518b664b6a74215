import type { JobsState } from '../../model/jobs-state.js';
import { RECALLS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobId } from '../../model/records/jobs/job.js';
import { suitsPrefetching } from './prefetch.js';
import { isBeingRecalled, mayPrefetch } from './prefetch-order.js';

/** What coordinators read to plan prefetched jobs, and to follow their recalls. */
export interface PrefetchingView {
  /** Whether the job is ready, and some workers may prefetch it. */
  suits(jobId: JobId): boolean;
  /** Whether this worker may prefetch the job, provided that the earlier jobs that it could run are assigned first. */
  allows(jobId: JobId, workerId: string): boolean;
  /** Whether the worker has yet to answer a recall. */
  isBeingRecalled(workerId: string): boolean;
}

export function prefetchingView(state: () => JobsState): PrefetchingView {
  return {
    suits(jobId) {
      const job = state().jobs.peek(jobId);
      return job?.state === 'ready' && suitsPrefetching(state(), job, state().featureLevel >= RECALLS_LEVEL);
    },
    allows(jobId, workerId) {
      const job = state().jobs.peek(jobId);
      const worker = state().workers.get(workerId);
      return job !== undefined && worker !== undefined && mayPrefetch(state(), job, worker, true);
    },
    isBeingRecalled(workerId) {
      const worker = state().workers.get(workerId);
      return worker !== undefined && isBeingRecalled(state(), worker);
    },
  };
}
