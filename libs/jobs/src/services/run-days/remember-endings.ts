// A rerun that is cancelled before any work leaves its day's success in place. So the day's status can't tell a repair
// that the run which it relied on is gone, and the schedule remembers the cancellation itself (ADR 0092).
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { MAX_TIMES_OF_LONG_DAY } from '../../model/records/schedules/day-times.js';
import { isCancellation, isCancelledRepair } from '../../model/records/schedules/day-uses.js';
import type { RunEnding } from '../../model/records/schedules/day-uses.js';
import { CANCELLED_REPAIRS_LEVEL } from '../../model/records/feature-levels.js';
import type { Firing } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isSameTime, timeOfRun } from './remember-uses.js';
import { endedAfterCancel } from '../../model/records/jobs/phase.js';

/** Updates the endings of a day, after a run that counts for the day has finished. */
export function rememberEnding(state: JobsState, entry: EntryContext, run: JobEntry, date: string): void {
  if (state.featureLevel < CANCELLED_REPAIRS_LEVEL) return;
  const { runUses, schedules } = state;
  const firing = run.firing as Firing;
  const { scheduleId, repairSlot } = firing;
  const before = runUses.endingsOn(scheduleId, date);
  if (before.length === 0 && repairSlot === undefined && !schedules.hasDependents(scheduleId)) return;
  const timeMs = timeOfRun(state, firing);
  const known = before.find((other) => isSameTime(other.timeMs, timeMs));
  const own = { jobId: run.jobId, endedSlot: entry.slot, ...(timeMs !== undefined && { timeMs }) };
  const wasCancelled = endedAfterCancel(run) && run.state !== 'succeeded';
  const ending = wasCancelled ? afterCancellation(run, own, known) : afterOutcome(run, own, known);
  const all = before.filter((other) => other !== known).concat(ending ?? []);
  const endings = schedules.hasUnfinishedRunOn(scheduleId, date) ? all : all.filter(isCancellation);
  if (before.length + endings.length > 0) runUses.setEndings(scheduleId, date, endings.slice(-MAX_TIMES_OF_LONG_DAY));
}

/** Returns the cancelled runs of a day. A day with an unfinished run has none yet, because that run may make up for them. */
export function cancellationsOn({ runUses, schedules }: JobsState, scheduleId: string, date: string): RunEnding[] {
  return schedules.hasUnfinishedRunOn(scheduleId, date)
    ? []
    : runUses.endingsOn(scheduleId, date).filter(isCancellation);
}

function afterCancellation({ firing, slot }: JobEntry, own: RunEnding, known: RunEnding | undefined): RunEnding {
  const repairSlot = firing?.repairSlot;
  // The cancelled run was a duplicate if a repair has run its time meanwhile.
  if (known !== undefined && !isCancellation(known) && known.endedSlot > (repairSlot ?? slot)) return known;
  const fromSlot = repairSlot === undefined ? slot : 0;
  return { ...own, reliedOnFromSlot: Math.min(fromSlot, known?.reliedOnFromSlot ?? fromSlot) };
}

/** A run with an outcome makes up for a cancelled run, unless it is the older run that a cancelled repair was to replace. */
function afterOutcome(run: JobEntry, own: RunEnding, known: RunEnding | undefined): RunEnding | undefined {
  if (run.firing?.repairSlot !== undefined) return own;
  if (known === undefined || !isCancellation(known)) return known;
  return isCancelledRepair(known) && run.jobId < known.jobId && run.retriedAtMs === 0 ? known : undefined;
}
