import { dateAt } from '@synod/cron';
import type { ScheduleRecord } from '@synod/jobs';
import { timingOfRecord, zoneOf } from './schedule-timing.js';

/** Returns the day of each time in the schedule's time zone. The state machine knows no zones, so commands carry them. */
export function datesOf({ spec }: ScheduleRecord, timesMs: readonly number[]): readonly string[] {
  const timeZone = spec.timeZone ?? zoneOf(timingOfRecord(spec.timing));
  return timesMs.map((timeMs) => dateAt(timeMs, timeZone));
}

/** Returns the time zone in which the runs of a schedule get their dates. */
export function zoneOfDates({ spec }: ScheduleRecord): string {
  return spec.timeZone ?? zoneOf(timingOfRecord(spec.timing));
}
