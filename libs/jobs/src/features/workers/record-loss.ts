import type { EntryContext } from '../../state-machine/entry-context.js';
import { WORKER_LOSS_LEVEL } from '../../state-machine/feature-levels.js';
import type { JobEntry } from '../jobs/state/job-entry.js';
import type { JobsState } from '../../state-machine/jobs-state.js';
import type { WorkerEntry } from './worker-entry.js';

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
