import { DAY_MS } from '../text/durations.js';

const STEP_MS = 7 * DAY_MS;
const STEPS = 53;

export interface ClockChange {
  /** The first moment with the new offset. */
  readonly atMs: number;
  readonly isForward: boolean;
}

/** The changes of a zone's clock within the next year. */
export function clockChanges(timeZone: string, fromMs: number): ClockChange[] {
  const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  // +05:30 reads as 530, which is enough to compare.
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
