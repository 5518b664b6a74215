import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import type { DayList } from '../api/types.js';
import { useLive, type Live } from '../live/use-live.js';

/** The first and the last of some consecutive days. */
export interface Days {
  readonly from: string;
  readonly through: string;
}

/** Reads the days of an existing schedule, by default its last month. A single day comes with its times. */
export function readDays(scheduleId: string, days: Days | undefined, stop?: AbortSignal): Promise<DayList> {
  const at = withQuery(path`/v1/schedules/${scheduleId}/days`, { ...days });
  return read<DayList>(at, stop);
}

/** Keeps some days of a schedule up to date. While runs keep finishing, it reloads them every `busyMs`. */
export function useDays(scheduleId: string, days: Days, busyMs: number): Live<DayList> {
  return useLive(`days ${scheduleId} ${days.from} ${days.through}`, ['schedules'], {
    busyMs,
    load: (stop) => readDays(scheduleId, days, stop),
  });
}

/** The link that opens a schedule's calendar on a day, or on a range of days. */
export function dayLink(scheduleId: string, day: string, through?: string): string {
  return withBase(withQuery(path`/schedules/${scheduleId}`, { day, through }));
}
