import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import type { AttemptEnd } from '../model/records/jobs/job.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { mustAttemptStop } from '../model/records/jobs/phase.js';
import { waitUntil } from './begin-wait.js';
import { closeActiveAttempt } from './close-attempt.js';
import { finishAttempt } from './finish-attempt.js';

/** How long a job waits after an attempt that couldn't use the value store. Changing it needs a new feature level. */
export const VALUE_STORE_WAIT_MS = 5_000;

/**
 * Ends the job's active attempt, which needed the value store while that was unavailable or full. The job runs again
 * shortly, in any execution mode. The attempt counts neither as a try nor as one of the job's snoozes.
 */
export function awaitValueStore(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  request: AttemptEnd,
  finishedAtMs = entry.timeMs,
): void {
  const { errorType: _, ...end } = request;
  if (mustAttemptStop(job)) {
    const message = 'it waited for the value store while the job was being cancelled';
    return finishAttempt(state, entry, job, { ...end, outcome: 'cancelled', message }, finishedAtMs);
  }
  const message = end.message || 'the value store was unavailable or full';
  closeActiveAttempt(state, entry, job, { ...end, outcome: 'snoozed', message }, finishedAtMs);
  state.parents.childMoved(job, 'ready');
  waitUntil(state, entry, job, 'valueStore', entry.timeMs + VALUE_STORE_WAIT_MS);
}
