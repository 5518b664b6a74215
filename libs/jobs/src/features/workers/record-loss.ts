import type { EntryContext } from '../../model/entry-context.js';
import { WORKER_LOSS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';

/**
 * Records that these jobs were lost because their worker became unreachable, and how many of them will run elsewhere.
 * The record is only shown to users.
 */
export function recordLoss(
  state: JobsState,
  entry: EntryContext,
  worker: WorkerEntry | undefined,
  jobs: readonly JobEntry[],
): void {
  if (worker === undefined || state.featureLevel < WORKER_LOSS_LEVEL) return;
  const moved = jobs.filter((job) => job.state === 'ready' || job.state === 'waiting');
  state.workers.recordLoss(worker, entry.timeMs, moved.length);
}
