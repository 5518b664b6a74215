// Says how a day of a schedule stands, and what that means for a step that waits for the day (ADR 0075).
import type { JobsState } from '../../model/jobs-state.js';
import type { AwaitedRun, WaitOutcome } from '../../model/records/awaited-run.js';
import { utcDateAt } from '../../model/records/dates.js';
import type { JobId, JobState } from '../../model/records/job.js';
import { hasSucceeded, mayBeForgotten } from '../../model/records/run-days.js';
import type { RunDays } from '../../model/records/run-days.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';

/** No time zone is further ahead of UTC. */
const MAX_ZONE_OFFSET_MS = 14 * 3_600_000;

export type DayStatus =
  /** The day's last run has succeeded, and no other run for the day is unfinished. */
  | 'succeeded'
  | 'unfinished'
  /** The day's last run has failed, has expired or was cancelled. */
  | 'unsuccessful'
  /** The day has no successful run, and no other run of it is remembered. */
  | 'missing'
  /** The day may have succeeded before feature level 13, or longer ago than the schedule remembers. */
  | 'unknown'
  | 'scheduleDeleted';

export interface ScheduleDay {
  readonly status: DayStatus;
  /** The run of a day that is `unfinished` or `unsuccessful`. */
  readonly run?: { readonly jobId: JobId; readonly state: JobState };
}

export function scheduleDay(state: JobsState, scheduleId: string, date: string): ScheduleDay {
  const status = statusOfDay(state, scheduleId, date);
  if (status !== 'unfinished' && status !== 'unsuccessful') return { status };
  const { schedules } = state;
  const run =
    schedules.unfinishedRunOn(scheduleId, date) ??
    schedules.get(scheduleId)?.days?.failures.find((failure) => failure.date === date);
  return { status, ...(run && { run: { jobId: run.jobId, state: run.state } }) };
}

/** Returns why a step of a run of `ownScheduleId` may go on now, or undefined if it may not. */
export function outcomeOfWait(
  state: JobsState,
  { scheduleId, date }: AwaitedRun,
  ownScheduleId: string | undefined,
): WaitOutcome | undefined {
  if (statusOfDay(state, scheduleId, date) === 'succeeded') return 'succeeded';
  const own = scheduleId === ownScheduleId ? state.schedules.get(scheduleId) : undefined;
  if (own === undefined || state.schedules.hasUnfinishedRunOn(scheduleId, date)) return undefined;
  return isBeforeFirstRun(daysOf(own), date) ? 'first' : undefined;
}

/** Returns what the schedule remembers of its days. One that has not run at feature level 13 has stored nothing yet. */
export function daysOf({ days, counts, ledger }: ScheduleEntry): RunDays {
  if (days !== undefined) return days;
  if (counts.fired + counts.caughtUp === 0) return { months: [], failures: [] };
  const decisions = ledger.decisions();
  const lastFiring = decisions.findLast(({ jobId }) => jobId !== undefined) ?? decisions[0];
  return { months: [], failures: [], untrackedThroughMs: lastFiring?.decidedAtMs ?? 0 };
}

function statusOfDay({ schedules }: JobsState, scheduleId: string, date: string): DayStatus {
  const schedule = schedules.get(scheduleId);
  if (schedule === undefined) return 'scheduleDeleted';
  if (schedules.hasUnfinishedRunOn(scheduleId, date)) return 'unfinished';
  const days = daysOf(schedule);
  if (hasSucceeded(days, date)) return 'succeeded';
  if (days.failures.some((failure) => failure.date === date)) return 'unsuccessful';
  if (isBeforeFirstRun(days, date)) return 'missing';
  // The state machine knows no time zones, so it takes the latest date that the last untracked run can have had.
  // Calling a day missing by mistake would make a backfill of the missing days repeat it.
  const { untrackedThroughMs } = days;
  const isUntracked = untrackedThroughMs !== undefined && date <= utcDateAt(untrackedThroughMs + MAX_ZONE_OFFSET_MS);
  return isUntracked || mayBeForgotten(days, date) ? 'unknown' : 'missing';
}

function isBeforeFirstRun({ firstDate, untrackedThroughMs }: RunDays, date: string): boolean {
  return untrackedThroughMs === undefined && (firstDate === undefined || date < firstDate);
}
