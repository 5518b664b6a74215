import { DAY_MS } from '../text/durations.js';

const STEP_MS = 7 * DAY_MS;
const STEPS = 53;

export interface ClockChange {
  /** The first instant with the new UTC offset. */
  readonly atMs: number;
  readonly isForward: boolean;
}

/** Finds a time zone's UTC offset changes, such as daylight saving time, in the year after `fromMs`. */
export function clockChanges(timeZone: string, fromMs: number): ClockChange[] {
  const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  // An offset of +05:30 becomes the number 530, which is good enough for comparisons.
  const offsetAt = (timeMs: number) => Number(format.format(timeMs).split('GMT')[1]?.replace(':', ''));
  return Array.from({ length: STEPS }, (_, step) => fromMs + step * STEP_MS).flatMap((startMs) => {
    let low = startMs;
    let high = startMs + STEP_MS;
    const before = offsetAt(low);
    if (offsetAt(high) === before) return [];
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (offsetAt(middle) === before) low = middle;
      else high = middle;
    }
    return [{ atMs: high, isForward: offsetAt(high) > before }];
  });
}
