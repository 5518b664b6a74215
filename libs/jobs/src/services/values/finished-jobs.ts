import type { JobsState } from '../../model/jobs-state.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { namedValuesOf } from '../../model/storage/value-uses.js';

/**
 * Starts the retention of the values that a job names at its end. Its result is among them, although no unfinished job
 * has ever named it. The values of a schedule's run also stay for as long as the run is kept.
 */
export function keepValuesOfFinishedJob(state: JobsState, job: JobEntry): void {
  const values = namedValuesOf(job);
  for (const { sha256 } of values) state.values.markUsed(sha256, state.valueTimeMs);
  if (job.firing === undefined) return;
  const hashes = values.map(({ sha256 }) => sha256);
  state.runValues.set({ scheduleId: job.firing.scheduleId, runId: job.jobId }, hashes);
}
