import type { BackfillPlan, PlannedRun } from '@synod/client';
import { dateAt } from '@synod/cron';
import { zoneOf } from '../schedule-options/schedule-options.js';
import type { CliSession } from '../session/session.js';
import { counted } from '../text/counted.js';
import { timeInZone } from './schedule-text.js';
import { renderTable, type Column } from './table.js';

interface Row extends PlannedRun {
  readonly scheduleId: string;
  readonly zone: string;
}

const SCHEDULE: Column<Row> = { title: 'SCHEDULE', value: ({ scheduleId }) => scheduleId };
const TIME: Column<Row> = { title: 'FOR', value: timeText };
const JOB: Column<Row> = { title: 'JOB', value: ({ jobId }) => jobId || '-' };
const REASON: Column<Row> = { title: 'REASON', value: ({ reason }) => reason || 'asked for', shrinks: true };

/** Renders the runs of a backfill as a table, each on the clock of its schedule. Returns no text if there are none. */
export async function backfillPlanText(session: CliSession, plan: readonly BackfillPlan[]): Promise<string> {
  const rows: Row[] = [];
  let unlisted = '';
  for (const { scheduleId, count, runs } of plan) {
    // The backfill may have happened. A failure of this lookup must not suggest that it should be repeated.
    const schedule = await session.client.schedules.get(scheduleId).catch(() => undefined);
    const zone = schedule === undefined ? 'UTC' : zoneOf(schedule.spec.timing);
    rows.push(...runs.map((run) => ({ ...run, scheduleId, zone })));
    const more = count - runs.length;
    if (more > 0) unlisted += `and ${counted(more, 'later run', 'later runs')} of ${scheduleId}\n`;
  }
  if (rows.length === 0) return '';
  const columns = rows.some(({ jobId }) => jobId !== '') ? [SCHEDULE, TIME, JOB, REASON] : [SCHEDULE, TIME, REASON];
  return renderTable(columns, rows, session.io.stdout, session.paint) + unlisted;
}

/** A run that was triggered for another day has no time on that day. */
function timeText({ nominalMs, date, zone }: Row): string {
  return dateAt(nominalMs, zone) === date ? timeInZone(nominalMs, zone) : date;
}
