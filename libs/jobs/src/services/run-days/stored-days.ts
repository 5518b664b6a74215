import type { JobsState } from '../../model/jobs-state.js';
import type { RunDays } from '../../model/records/schedules/run-days.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';

/** Returns what the schedule remembers of its days. One that has not run at feature level 13 has stored nothing yet. */
export function daysOf(schedule: ScheduleEntry): RunDays {
  const { days, counts } = schedule;
  if (days !== undefined) return days;
  if (counts.fired + counts.caughtUp === 0) return { months: [], failures: [] };
  return { months: [], failures: [], untrackedThroughMs: lastFiringMs(schedule) };
}

export function setDays(state: JobsState, schedule: ScheduleEntry, days: RunDays): void {
  if (days === schedule.days) return;
  schedule.days = days;
  state.schedules.touch(schedule);
}

/** Returns when the schedule last created a run, or a later time if its ledger no longer has that run. */
export function lastFiringMs({ ledger }: ScheduleEntry): number {
  const decisions = ledger.decisions();
  const lastFiring = decisions.findLast(({ jobId }) => jobId !== undefined) ?? decisions[0];
  return lastFiring?.decidedAtMs ?? 0;
}
