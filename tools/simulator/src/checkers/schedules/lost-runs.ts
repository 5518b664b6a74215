import type { FiringDecision, JobEvent } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../observed-entry.js';

const FIRST_LEVEL = 19;
const LATE_MS = 10_000;

/** Checks that no backfilled time is skipped or cancelled, and that a refused command creates no run. */
export function checkBackfills({ commands, levelBefore }: ObservedEntry): void {
  if (levelBefore < FIRST_LEVEL) return;
  for (const { body, reply, events } of commands) {
    // A command that was built before the level rose follows the earlier rules.
    if (body.type !== 'backfillSchedule' || !(body.admits ?? body.isAdmitted)) continue;
    const runIds = decisionsOf(events, body.scheduleId).flatMap(({ origin, jobId }) =>
      origin === 'backfill' && jobId !== undefined ? [jobId] : [],
    );
    if (reply.type === 'scheduleBackfilled') {
      const workdays = body.nominalMs.length - (body.dayOffMs?.length ?? 0);
      expectThat(reply.fired === workdays, 'a backfill fires each of its times', () => `${reply.fired} of ${workdays}`);
    }
    expectThat(reply.type !== 'refused' || runIds.length === 0, 'a refused backfill fires nothing', body.scheduleId);
    const cancelled = events.filter((event) => event.type === 'cancelRequested' && runIds.includes(event.jobId));
    expectThat(
      cancelled.length === 0 || body.isRepair === true,
      'a backfill cancels none of its own runs',
      body.scheduleId,
    );
  }
}

/** Checks that the overlap policy skips no missed time that the catch-up policy fires. */
export function checkMissedRuns({ commands, events, levelBefore, view }: ObservedEntry): void {
  const command = commands.at(-1)?.body;
  if (levelBefore < FIRST_LEVEL || command?.type !== 'fireSchedules') return;
  if (commands.some(({ body }) => body.type === 'setSchedule' || body.type === 'deleteSchedule')) return;
  for (const { scheduleId } of command.due) {
    const spec = view.schedule(scheduleId)?.spec;
    if (spec?.catchUp !== 'all' && spec?.catchUp !== 'window') continue;
    const decisions = decisionsOf(events, scheduleId).filter(({ origin }) => origin === 'timer');
    for (const { reason, fromMs, count, decidedAtMs } of decisions) {
      if (reason !== 'overlap' && reason !== 'bufferFull') continue;
      const isPunctual = decidedAtMs - fromMs <= LATE_MS + spec.jitterMs && (count === 1 || commands.length > 1);
      expectThat(isPunctual, 'no missed time is skipped for an overlap', () => `${scheduleId} at ${fromMs}`);
    }
  }
}

function decisionsOf(events: readonly JobEvent[], scheduleId: string): FiringDecision[] {
  return events.flatMap((event) =>
    event.type === 'scheduleDecided' && event.scheduleId === scheduleId ? [event.decision] : [],
  );
}
