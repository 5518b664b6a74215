// A run of a repair exists to use repaired days. If such a day's run is cancelled, it would repeat its work with the old
// data, so it is cancelled too. It checks whenever it advances, and so no log entry visits a whole repair (ADR 0092).
import { compareText } from '../../collections/compare.js';
import { cancelUnfinished } from '../../life-cycle/cancel.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { rangeOfWait } from '../../model/records/schedules/awaited-run.js';
import type { AwaitedRun } from '../../model/records/schedules/awaited-run.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { cancellationsOn } from '../../services/run-days/remember-endings.js';
import { awaitedByStep } from '../../services/used-days/take-uses.js';
import { isStopping } from '../../model/records/jobs/phase.js';

/** After this many comparisons, a log entry postpones the runs of repairs. Changing it needs a new feature level. */
const MAX_COMPARISONS_PER_ENTRY = 100_000;

/** Whether the log entry has room for {@link cancelWithUpstream}, without which the run must not advance. */
export function mayCheckUpstreams(entry: EntryContext, { firing }: ParentEntry): boolean {
  return firing?.repairSlot === undefined || (entry.comparedCancellations ?? 0) < MAX_COMPARISONS_PER_ENTRY;
}

/**
 * Cancels a run of a repair if it has yet to use a day, and the run that it relied on for that day was cancelled or the
 * day's schedule was deleted.
 */
export function cancelWithUpstream(state: JobsState, entry: EntryContext, run: ParentEntry): void {
  const repairSlot = run.firing?.repairSlot;
  if (repairSlot === undefined || isStopping(run)) return;
  for (const [scheduleId, waits] of openWaitsBySchedule(run)) {
    // A deleted schedule remembers no cancellations, and a wait that is allowed to fail would let the run go on.
    if (state.schedules.get(scheduleId) === undefined) {
      return cancelUnfinished(state, entry, run, `its repair needed ${scheduleId}, which was deleted`, false);
    }
    const ranges = waits.map(rangeOfWait);
    const dates = state.runUses.cancelledDatesOf(scheduleId);
    entry.comparedCancellations = (entry.comparedCancellations ?? 0) + dates.length * ranges.length;
    const awaited = dates.filter((date) =>
      ranges.some(({ firstDate, lastDate }) => firstDate <= date && date <= lastDate),
    );
    for (const date of awaited.sort(compareText)) {
      const cancellations = cancellationsOn(state, scheduleId, date);
      entry.comparedCancellations += cancellations.length;
      const cause = cancellations.find(
        ({ reliedOnFromSlot = 0, endedSlot }) => reliedOnFromSlot <= repairSlot && repairSlot < endedSlot,
      );
      if (cause === undefined) continue;
      const reason = `its repair needed the run ${cause.jobId} of ${scheduleId} for ${date}, which was cancelled`;
      return cancelUnfinished(state, entry, run, reason, false);
    }
  }
}

/** Leaves out the waits that have got their days, and those whose days the run or a person has chosen to do without. */
function openWaitsBySchedule(run: ParentEntry): ReadonlyMap<string, readonly AwaitedRun[]> {
  const bySchedule = new Map<string, AwaitedRun[]>();
  for (const { index, signal, use } of run.parts.runWaitNotes()) {
    const isOver = ['succeeded', 'cancelled'].includes(run.parts.states.get(index));
    const awaited = isOver || signal !== undefined || use?.isRead ? undefined : awaitedByStep(run, index);
    if (awaited === undefined) continue;
    const waits = bySchedule.get(awaited.scheduleId) ?? [];
    waits.push(awaited);
    bySchedule.set(awaited.scheduleId, waits);
  }
  return bySchedule;
}
