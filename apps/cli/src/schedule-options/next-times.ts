import { SynodClientError, type AppliedDefinition } from '@synod/client';
import { timeInZone } from '../output/schedule-text.js';
import type { CliSession } from '../session/session.js';
import { zoneOf } from './schedule-options.js';

const SHOWN_TIMES = 3;
/** The change has been made by now, so an outage must not hold the command up for long. */
const DEADLINE_MS = 5_000;

/**
 * Prints on stderr when a schedule that was just created or changed is due next. That reveals a timing which means
 * something else than its author thinks, such as a cron expression with six fields.
 */
export async function noteNextTimes(session: CliSession, scheduleId: string): Promise<void> {
  const { schedules } = session.client;
  try {
    const { spec, paused } = await schedules.get(scheduleId, { deadlineMs: DEADLINE_MS });
    if ('onRequest' in spec.timing) return;
    const nominalMs = await schedules.preview(scheduleId, { count: SHOWN_TIMES, deadlineMs: DEADLINE_MS });
    session.note(nextTimesText(scheduleId, { nominalMs, timeZone: zoneOf(spec.timing), paused }));
  } catch (error) {
    // A script would take a failure of the command to mean that the schedule is unchanged.
    if (!(error instanceof SynodClientError)) throw error;
    session.note(`the next times of ${scheduleId} could not be read; see: synod schedule preview ${scheduleId}`);
  }
}

export function nextTimesText(
  scheduleId: string,
  { nominalMs, timeZone, paused }: NonNullable<AppliedDefinition['nextTimes']>,
): string {
  const times = nominalMs.map((timeMs) => timeInZone(timeMs, timeZone)).join(', ') || 'none';
  return `next times of ${scheduleId} (${timeZone})${paused ? ', once it is resumed' : ''}: ${times}`;
}
