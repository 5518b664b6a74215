// Decides whose turn it is among the runs of a schedule (ADR 0055). A regular run that waits goes next, and runs alone.
// Otherwise the make-up runs go, oldest first, and as many at once as each of them allows. Below feature level 13, there
// are no lanes, and the oldest waiting run goes next.
import { isReplaced } from '../features/sweeps/replaced-jobs.js';
import type { JobsState } from '../model/jobs-state.js';
import { RUN_TURNS_LEVEL } from '../model/records/feature-levels.js';
import { laneOf, maxRunningOf } from '../model/records/run-lanes.js';
import type { RunLane } from '../model/records/run-lanes.js';
import type { JobEntry } from '../model/storage/job-entry.js';

/** Whether a run that joins `lane` now may start at once. Pass no lane below feature level 13. */
export function isTurnFree(state: JobsState, scheduleId: string, lane: RunLane | undefined, maxRunning = 1): boolean {
  const { schedules } = state;
  if (schedules.waitingCount(scheduleId, lane) > 0) return false;
  if (lane !== 'makeUp') return schedules.activeCount(scheduleId) === 0;
  return schedules.waitingCount(scheduleId, 'regular') === 0 && hasRoomToMakeUp(state, scheduleId, maxRunning);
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

/** Returns the waiting run that may start now, if there is one. */
export function nextInTurn(state: JobsState, scheduleId: string): JobEntry | undefined {
  const next = firstInLine(state, scheduleId);
  return next === undefined || isReplaced(state, scheduleId, next) ? undefined : next;
}

function firstInLine(state: JobsState, scheduleId: string): JobEntry | undefined {
  const { schedules } = state;
  const lane = state.featureLevel < RUN_TURNS_LEVEL ? undefined : 'regular';
  if (schedules.waitingCount(scheduleId, lane) > 0) {
    return schedules.activeCount(scheduleId) > 0 ? undefined : schedules.firstWaiting(scheduleId, lane);
  }
  const first = schedules.firstWaiting(scheduleId, 'makeUp');
  return first !== undefined && hasRoomToMakeUp(state, scheduleId, maxRunningOf(first)) ? first : undefined;
}

function hasRoomToMakeUp(state: JobsState, scheduleId: string, maxRunning: number): boolean {
  const { schedules } = state;
  if (schedules.activeCount(scheduleId, 'regular') > 0 && !allowsOverlap(state, scheduleId)) return false;
  return schedules.activeCount(scheduleId, 'makeUp') < Math.min(maxRunning, schedules.lowestMaxRunning(scheduleId));
}

/** The policy of a deleted schedule is unknown, so its runs take turns. */
function allowsOverlap({ schedules }: JobsState, scheduleId: string): boolean {
  return schedules.get(scheduleId)?.rules.overlap === 'allowAll';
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
