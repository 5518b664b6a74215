import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { ScheduleResults } from '../../model/records/schedules/schedule.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';

/**
 * Lets every schedule continue from the state machine's time, which has just fallen. A scheduled time that was decided
 * too early is decided again when it comes. Returns the number of schedules that were ahead.
 */
export function restartSchedules(state: JobsState, entry: EntryContext): number {
  const { schedules, timeMs } = state;
  let restarted = 0;
  for (const schedule of schedules.entries()) {
    if (latestTimeMs(schedule) <= timeMs) continue;
    entry.subject = `schedule ${schedule.scheduleId}`;
    if (schedule.decidedThroughMs > timeMs) restarted += 1;
    rewindSchedule(schedule, timeMs);
    rewindWebhook(schedule, timeMs);
    schedules.touch(schedule);
  }
  return restarted;
}

/** Returns the latest of the times that the schedule has recorded. */
function latestTimeMs({ decidedThroughMs, changedAtMs, ledger, results, refusedDeliveries }: ScheduleEntry): number {
  return Math.max(
    decidedThroughMs,
    changedAtMs,
    ledger.lastDecidedAtMs,
    results?.lastResult?.finishedAtMs ?? 0,
    results?.measuredFromMs ?? 0,
    results?.coveredThroughMs ?? 0,
    refusedDeliveries?.deliveries.at(-1)?.atMs ?? 0,
  );
}

function rewindSchedule(schedule: ScheduleEntry, timeMs: number): void {
  schedule.decidedThroughMs = Math.min(schedule.decidedThroughMs, timeMs);
  schedule.createdAtMs = Math.min(schedule.createdAtMs, timeMs);
  schedule.changedAtMs = Math.min(schedule.changedAtMs, timeMs);
  schedule.ledger = schedule.ledger.rewoundTo(timeMs);
  if (schedule.progress !== undefined && schedule.progress.nominalMs > timeMs) schedule.progress = undefined;
  schedule.results &&= rewoundResults(schedule.results, timeMs);
}

/** A success in the future would keep the schedule from counting as late until then. */
function rewoundResults(results: ScheduleResults, timeMs: number): ScheduleResults {
  const rewound = { ...results };
  for (const field of ['lastSuccessMs', 'measuredFromMs', 'coveredThroughMs'] as const) {
    if ((results[field] ?? 0) > timeMs) rewound[field] = timeMs;
  }
  const { lastResult } = results;
  if (lastResult !== undefined && lastResult.finishedAtMs > timeMs) {
    rewound.lastResult = { ...lastResult, finishedAtMs: timeMs };
  }
  return rewound;
}

function rewindWebhook(schedule: ScheduleEntry, timeMs: number): void {
  const { previousWebhookKey, refusedDeliveries, rules } = schedule;
  const latestEndMs = timeMs + (rules.webhook?.keyGraceMs ?? 0);
  if (previousWebhookKey !== undefined && previousWebhookKey.validUntilMs > latestEndMs) {
    schedule.previousWebhookKey = { ...previousWebhookKey, validUntilMs: latestEndMs };
  }
  if (refusedDeliveries === undefined) return;
  const deliveries = refusedDeliveries.deliveries.map((it) => ({ ...it, atMs: Math.min(it.atMs, timeMs) }));
  schedule.refusedDeliveries = { ...refusedDeliveries, deliveries };
}
