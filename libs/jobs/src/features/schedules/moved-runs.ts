// What the state remembers of a schedule whose runs move from days off to working days. The leader moves the times,
// and reads this progress so that no time runs twice when the working days change (ADR 0078).
import { successOwedAfterMs } from '../../model/records/schedules/schedule.js';
import type { FiringDecision, ScheduleRules } from '../../model/records/schedules/schedule.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';

/** Call before a schedule gets new rules. A schedule that starts to move its runs must know which time ran last. */
export function carryProgressOver(schedule: ScheduleEntry, rules: ScheduleRules): void {
  if (schedule.rules.timing !== rules.timing) {
    schedule.progress = undefined;
    return;
  }
  if (rules.onDayOff === undefined || schedule.progress !== undefined) return;
  // After a reset of the time, the ledger may hold times that have yet to come.
  const decided = schedule.ledger.decisions().filter(({ throughMs }) => throughMs <= schedule.decidedThroughMs);
  const last = decided.filter(wasDueOnWorkingDay).at(-1);
  if (last !== undefined) schedule.progress = { nominalMs: last.throughMs };
}

/** Records that a time was due on a working day. `originalDate` is the day on which the timing has that time. */
export function advanceProgress(schedule: ScheduleEntry, nominalMs: number, originalDate: string | undefined): void {
  if (schedule.rules.onDayOff === undefined && schedule.progress === undefined) return;
  const before = schedule.progress?.originalDate;
  const latest = before !== undefined && (originalDate === undefined || before > originalDate) ? before : originalDate;
  schedule.progress = latest === undefined ? { nominalMs } : { nominalMs, originalDate: latest };
}

/**
 * Call before the timer's next time is decided. The timer may have left out a time that had already run on another
 * day, and the new progress will no longer tell. So if no success is owed yet, none is owed up to `throughMs` either.
 */
export function excuseLeftOutTimes(schedule: ScheduleEntry, throughMs: number): void {
  if (schedule.progress === undefined || schedule.rules.lateMs === undefined) return;
  const owedAfterMs = successOwedAfterMs(schedule);
  if (owedAfterMs < schedule.decidedThroughMs || owedAfterMs >= throughMs) return;
  schedule.results = { ...schedule.results, measuredFromMs: throughMs };
}

/** Adds the day that a run was moved from to its line in the ledger. */
export function withOriginalDate(
  decision: FiringDecision,
  date: string | undefined,
  originalDate: string | undefined,
): FiringDecision {
  if (decision.jobId === undefined || originalDate === undefined || originalDate === date) return decision;
  return { ...decision, movedFrom: originalDate };
}

function wasDueOnWorkingDay({ origin, outcome, reason }: FiringDecision): boolean {
  return origin === 'timer' && outcome !== 'notTaken' && reason !== 'dayOff';
}
