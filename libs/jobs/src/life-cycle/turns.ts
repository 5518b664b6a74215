// Decides whose turn it is among the runs of a schedule (ADR 0055). A regular run that waits goes next, and runs alone.
// Otherwise the make-up runs go, oldest first, and as many at once as each of them allows. Below feature level 13, there
// are no lanes, and the oldest waiting run goes next. A run that has given up its turn, and wants it again, stands in
// line like a run that has not started (ADR 0075).
import { isReplaced } from '../services/sweeps/replaced-jobs.js';
import type { JobsState } from '../model/jobs-state.js';
import { CLEAN_UP_TURNS_LEVEL, RUN_TURNS_LEVEL } from '../model/records/feature-levels.js';
import { laneOf, maxRunningOf } from '../model/records/schedules/run-lanes.js';
import type { RunLane } from '../model/records/schedules/run-lanes.js';
import { letsRunsOverlap } from '../model/records/schedules/schedule.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { isOlder } from '../model/storage/ordered-jobs.js';

/** Whether a run that joins `lane` now may start at once. Pass no lane below feature level 13. */
export function isTurnFree(state: JobsState, scheduleId: string, lane: RunLane | undefined, maxRunning = 1): boolean {
  const { schedules } = state;
  if (schedules.inLineCount(scheduleId, lane) > 0) return false;
  if (lane !== 'makeUp') return schedules.activeCount(scheduleId) === 0;
  return schedules.inLineCount(scheduleId, 'regular') === 0 && hasRoomToMakeUp(state, scheduleId, maxRunning);
}

/** Whether a job that a user retries or has copied must wait for its turn. Ask before the job becomes active. */
export function mustAwaitTurn(state: JobsState, { firing }: JobEntry): boolean {
  if (firing === undefined || state.featureLevel < RUN_TURNS_LEVEL) return false;
  return !allowsOverlap(state, firing.scheduleId) && !isTurnFree(state, firing.scheduleId, 'makeUp');
}

/**
 * Whether a run has been retried and still waits for its turn. Retrying it again only repeats that request, for example
 * after a lost reply, and doesn't ask for an overlap.
 */
export function isRetryAwaitingTurn({ waitReason, retriedAtMs }: JobEntry): boolean {
  return waitReason === 'overlap' && retriedAtMs > 0;
}

/**
 * Whether a retried run, or a called job that waits for its retried caller, keeps waiting when it has to clean up. The
 * clean-up's clock stands still meanwhile.
 */
export function awaitsTurnToCleanUp(state: JobsState, job: JobEntry): boolean {
  return job.waitReason === 'caller' || (state.featureLevel >= CLEAN_UP_TURNS_LEVEL && isRetryAwaitingTurn(job));
}

/** Whether a run that has given up its turn may go on beside the others. With `allowAll`, only a backfill takes turns. */
export function mayResumeAtOnce(state: JobsState, { firing, retriedAtMs }: JobEntry): boolean {
  if (firing === undefined) return true;
  const takesTurns = (firing.origin === 'backfill' || firing.missed === true) && retriedAtMs === 0;
  return allowsOverlap(state, firing.scheduleId) && !takesTurns;
}

/** Returns the waiting run that may start now, if there is one. */
export function nextInTurn(state: JobsState, scheduleId: string): JobEntry | undefined {
  const next = firstInLine(state, scheduleId);
  // A run that has started may need its turn to clean up. It doesn't end with its sweep, so it isn't held back for it.
  if (next?.waitReason !== 'overlap') return next;
  return isReplaced(state, scheduleId, next) ? undefined : next;
}

function firstInLine(state: JobsState, scheduleId: string): JobEntry | undefined {
  const { schedules } = state;
  const lane = state.featureLevel < RUN_TURNS_LEVEL ? undefined : 'regular';
  if (schedules.inLineCount(scheduleId, lane) > 0) {
    return schedules.activeCount(scheduleId) > 0 ? undefined : oldestInLine(state, scheduleId, lane);
  }
  const first = oldestInLine(state, scheduleId, 'makeUp');
  return first !== undefined && hasRoomToMakeUp(state, scheduleId, maxRunningOf(first)) ? first : undefined;
}

function oldestInLine({ schedules }: JobsState, scheduleId: string, lane: RunLane | undefined): JobEntry | undefined {
  const waiting = schedules.firstWaiting(scheduleId, lane);
  const returning = schedules.firstReturning(scheduleId, lane);
  return returning === undefined || (waiting !== undefined && isOlder(waiting, returning)) ? waiting : returning;
}

function hasRoomToMakeUp(state: JobsState, scheduleId: string, maxRunning: number): boolean {
  const { schedules } = state;
  if (schedules.activeCount(scheduleId, 'regular') > 0 && !allowsOverlap(state, scheduleId)) return false;
  return schedules.activeCount(scheduleId, 'makeUp') < Math.min(maxRunning, schedules.lowestMaxRunning(scheduleId));
}

/** The policy of a deleted schedule is unknown, so its runs take turns. */
function allowsOverlap({ schedules }: JobsState, scheduleId: string): boolean {
  return letsRunsOverlap(schedules.get(scheduleId)?.rules.overlap);
}

/**
 * Stops the start timeout of a run that waits for its turn, if it is a make-up run or waits behind one. Otherwise a
 * backfill would make runs expire. A regular run that waits only for other regular runs can still expire.
 */
export function suspendStartTimeout(state: JobsState, job: JobEntry, timeMs: number): void {
  const { firing, terms } = job;
  if (state.featureLevel < RUN_TURNS_LEVEL || firing === undefined || firing.deadlineFromMs !== undefined) return;
  if (terms.scheduleToStartTimeoutMs === undefined) return;
  if (laneOf(job) === 'regular' && state.schedules.activeCount(firing.scheduleId, 'makeUp') === 0) return;
  job.countDeadlineFrom(timeMs);
  state.jobs.touch(job);
}

/** Starts a suspended start timeout from zero. Call it just before the run stops waiting for its turn. */
export function restartStartTimeout(job: JobEntry, timeMs: number): void {
  if (job.firing?.deadlineFromMs !== undefined) job.countDeadlineFrom(timeMs);
}
