import { GIVEN_BACK } from '../../life-cycle/snooze.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { RunLane } from '../../model/records/schedules/run-lanes.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';

/**
 * Whether the policy `skipIfPending` skips a new run. Only the latest unfinished run is read, because the policy lets no
 * run follow one that has never started, and any number of started runs may wait for a retry.
 */
export function hasPendingRun({ schedules, jobs }: JobsState, scheduleId: string, lane: RunLane | undefined): boolean {
  if (schedules.waitingCount(scheduleId, lane) > 0) return true;
  const latest = schedules.started(scheduleId, lane).last();
  if (latest === undefined) return false;
  const { state, attempts, failedAttempts } = jobs.store.peek(latest);
  return state !== 'running' && failedAttempts === 0 && !attempts.some(hasStarted);
}

/** A worker may report an attempt's end without its start. A lost attempt counts only if its start was reported. */
function hasStarted({ startedAtMs, end }: AttemptEntry): boolean {
  if (end?.errorType === GIVEN_BACK) return false;
  return startedAtMs !== undefined || (end !== undefined && end.outcome !== 'lost');
}
