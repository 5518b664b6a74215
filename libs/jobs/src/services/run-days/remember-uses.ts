// Stores what the reads in features/outdated-runs compare: the revisions of days, and the uses of runs (ADR 0092).
import type { JobsState } from '../../model/jobs-state.js';
import { withRevision } from '../../model/records/schedules/day-uses.js';
import { OUTDATED_RUNS_LEVEL } from '../../model/records/feature-levels.js';
import type { Firing } from '../../model/records/jobs/job.js';
import { hasSeveralTimes } from '../../model/records/schedules/open-times.js';
import { usesOfRun } from '../../model/records/schedules/uses-of-run.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { MAX_REMEMBERED_TIMES } from '../../model/tables/schedules/run-uses.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';

/** Call this after a finished run has changed its day. */
export function rememberChangeOfDay(state: JobsState, schedule: ScheduleEntry, run: JobEntry, date: string): void {
  if (state.featureLevel < OUTDATED_RUNS_LEVEL) return;
  const revisions = state.dayRevisions.get(schedule.scheduleId);
  if (revisions !== undefined) {
    const keptMonths = schedule.days?.months.map(({ month }) => month) ?? [];
    state.dayRevisions.set(withRevision(revisions, date, run.finishedOrder, keptMonths));
  }
  rememberUses(state, run, date);
}

/**
 * Makes a schedule store the revisions of its days from now on. That lasts until the schedule is deleted, because a
 * use outlives the definition that has waited.
 */
export function beginRevisions(state: JobsState, scheduleId: string): void {
  if (state.schedules.get(scheduleId) === undefined || state.dayRevisions.get(scheduleId) !== undefined) return;
  state.dayRevisions.set({ order: state.nextOrder(), scheduleId, months: [] });
}

export function forgetUsesAndRevisions(state: JobsState, scheduleId: string): void {
  const revisions = state.dayRevisions.get(scheduleId);
  if (revisions !== undefined) state.dayRevisions.delete(revisions);
  state.runUses.forgetSchedule(scheduleId);
}

/** Returns the time that a run stands for, or undefined if it stands for its whole day. */
export function timeOfRun({ schedules }: JobsState, { scheduleId, date, nominalMs }: Firing): number | undefined {
  const days = schedules.get(scheduleId)?.days;
  return days !== undefined && date !== undefined && hasSeveralTimes(days, date) ? nominalMs : undefined;
}

/** Whether two runs of one day stand for the same time. */
export function isSameTime(leftMs: number | undefined, rightMs: number | undefined): boolean {
  return leftMs === undefined || rightMs === undefined || leftMs === rightMs;
}

function rememberUses(state: JobsState, run: JobEntry, date: string): void {
  const { runUses } = state;
  const { jobId, parts } = run;
  const firing = run.firing as Firing;
  const { scheduleId, nominalMs } = firing;
  const timeMs = timeOfRun(state, firing);
  const notes = run.state === 'succeeded' && parts !== undefined ? parts.runWaitNotes() : [];
  const uses = usesOfRun(run.state, parts?.steps ?? [], notes);
  const before = runUses.runsOn(scheduleId, date);
  const others = before.filter((other) => !isSameTime(other.timeMs, timeMs));
  // A run without uses is remembered only to show that it has replaced another.
  if (uses.length === 0 && others.length === before.length) return;
  const runs = [...others, { jobId, nominalMs, ...(timeMs !== undefined && { timeMs }), uses }];
  runs.sort((left, right) => (left.timeMs ?? 0) - (right.timeMs ?? 0));
  const endings = runUses.endingsOn(scheduleId, date);
  runUses.set({ scheduleId, date, runs: runs.slice(-MAX_REMEMBERED_TIMES), ...(endings.length > 0 && { endings }) });
}
