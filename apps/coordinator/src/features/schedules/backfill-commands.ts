// Turns the times of a backfill into log commands.
import { firingWeight, MAX_FIRINGS_PER_COMMAND } from '@synod/jobs';
import type { BackfillSchedule, JobsView, ScheduleRecord } from '@synod/jobs';
import type { BackfillTime } from './backfill-times.js';
import { dayTimesField } from './day-times.js';
import { datesOf } from './run-dates.js';
import type { ScheduleTimes } from './schedule-times.js';

export type BackfillTerms = Pick<
  BackfillSchedule,
  'overlap' | 'params' | 'maxRunning' | 'key' | 'isRepair' | 'repairSlot'
>;

/**
 * Yields the commands that fire these times in their order, each with the times that it has. Ask for a command only
 * after the previous one was applied, because that may have fixed the times of a day.
 */
export function* backfillCommands<Time extends BackfillTime>(
  { view, times }: { readonly view: Pick<JobsView, 'needsDayTimes'>; readonly times: ScheduleTimes },
  record: ScheduleRecord,
  wanted: readonly Time[],
  terms: BackfillTerms,
): Generator<{ readonly command: BackfillSchedule; readonly batch: readonly Time[] }> {
  const { scheduleId, revision, spec } = record;
  const perCommand = Math.max(1, Math.floor(MAX_FIRINGS_PER_COMMAND / firingWeight(spec.job)));
  for (let start = 0; start < wanted.length; start += perCommand) {
    const batch = wanted.slice(start, start + perCommand);
    const nominalMs = batch.map((time) => time.nominalMs);
    const dayOffMs = batch.filter(({ isDayOff }) => isDayOff).map((time) => time.nominalMs);
    const datesOfTimes = datesOf(record, nominalMs);
    const dates = batch.map(({ date }) => date);
    // The ledger would call a run moved if its time lies on another day than the one that it is for.
    const originalDates = times
      .originalDatesField(record, nominalMs)
      .originalDates?.map((original, index) => (dates[index] === datesOfTimes[index] ? original : dates[index]));
    const command: BackfillSchedule = {
      type: 'backfillSchedule',
      scheduleId,
      revision,
      nominalMs,
      ...terms,
      dates,
      ...dayTimesField(view, times, record, dates),
      ...(originalDates && { originalDates: originalDates.map((date = '') => date) }),
      ...(dayOffMs.length > 0 && { dayOffMs }),
    };
    yield { command, batch };
  }
}
