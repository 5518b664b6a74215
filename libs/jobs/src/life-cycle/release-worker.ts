import { assert } from '@synod/base';
import type { JobsState } from '../model/jobs-state.js';
import type { AttemptEntry } from '../model/storage/attempt-entry.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { WorkerEntry } from '../model/tables/workers/worker-entry.js';

/** Takes an active attempt off its worker, and returns that worker. */
export function releaseWorker(state: JobsState, job: JobEntry, { workerId, prefetched }: AttemptEntry): WorkerEntry {
  const worker = state.workers.get(workerId);
  assert(worker?.removeActive(job) === true, 'J2 an active attempt is on its worker', () => job.jobId);
  if (prefetched) state.workers.prefetched.remove(worker, job);
  if (!state.workers.suspects.isEmpty) state.workers.suspects.remove(workerId, job);
  state.activeByQueue.remove(job.spec.queue, workerId);
  return worker;
}
