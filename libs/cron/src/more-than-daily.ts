import { nominalTimes } from './nominal-times.js';
import type { Timing } from './timing.js';

const DAY_MS = 24 * 3_600_000;

/** Whether a valid timing can be due twice on one day. A time that a daylight saving change repeats doesn't count. */
export function isMoreThanDaily(timing: Timing): boolean {
  if (timing.kind === 'every') return timing.everyMs < DAY_MS;
  // A cron expression has the same times on each of its days, so its first day decides.
  const times = nominalTimes({ ...timing, timeZone: 'UTC' });
  const firstMs = times.next(DAY_MS - 1);
  const secondMs = firstMs === undefined ? undefined : times.next(firstMs);
  if (firstMs === undefined || secondMs === undefined) return false;
  return Math.floor(firstMs / DAY_MS) === Math.floor(secondMs / DAY_MS);
}
