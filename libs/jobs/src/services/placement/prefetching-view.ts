import type { JobsState } from '../../model/jobs-state.js';
import { RECALLS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';
import { isRecallable, suitsPrefetching } from './prefetch.js';
import { isBeingRecalled, mayPrefetch } from './prefetch-order.js';
import { jobsWaitingForSlot, NO_SLOT_WAITS, slotWaits } from './slot-waits.js';
import type { SlotWaits } from './slot-waits.js';

/** Where a prefetched job waits for a slot. */
export interface SlotWait {
  readonly workerId: string;
  /** How many jobs wait before it on that worker. */
  readonly jobsBefore: number;
}

/** What coordinators read to plan prefetched jobs, to show them, and to follow their recalls. */
export interface PrefetchingView {
  /** Whether the job is ready, and some workers may prefetch it. */
  suits(jobId: JobId): boolean;
  /** Whether this worker may prefetch the job, provided that the earlier jobs that it could run are assigned first. */
  allows(jobId: JobId, workerId: string): boolean;
  /** Whether the worker has yet to answer a recall. */
  isBeingRecalled(workerId: string): boolean;
  /** Whether the job is prefetched, and only its worker knows whether it has started. */
  isRecallable(jobId: JobId): boolean;
  /** Undefined unless the job is prefetched and waits for a slot. */
  slotWait(jobId: JobId): SlotWait | undefined;
  /** Counts all prefetched jobs that wait for a slot. The result is computed at most once for each log entry. */
  slotWaits(): SlotWaits;
}

export function prefetchingView(state: () => JobsState): PrefetchingView {
  let known: { readonly slot: number; readonly waits: SlotWaits } | undefined;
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
    isRecallable(jobId) {
      const job = state().jobs.peek(jobId);
      return job !== undefined && isRecallable(state(), job);
    },
    slotWait(jobId) {
      const job = state().workers.prefetched.isEmpty ? undefined : state().jobs.peek(jobId);
      if (!job?.activeAttempt?.prefetched) return undefined;
      const { workerId } = job.activeAttempt;
      const jobsBefore = jobsWaitingForSlot(state(), state().workers.get(workerId) as WorkerEntry).indexOf(job);
      return jobsBefore < 0 ? undefined : { workerId, jobsBefore };
    },
    slotWaits() {
      const { appliedSlot: slot, workers } = state();
      if (workers.prefetched.isEmpty) return NO_SLOT_WAITS;
      if (known?.slot !== slot) known = { slot, waits: slotWaits(state()) };
      return known.waits;
    },
  };
}
