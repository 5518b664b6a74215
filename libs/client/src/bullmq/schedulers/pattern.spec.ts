import { nominalTimes } from '@synod/cron';
import { defaultRepeatStrategy } from 'bullmq';
import { clockRuleOf } from './clock-changes.js';
import { translatePattern } from './pattern.js';

const TIMES = 8;
const START_MS = Date.UTC(2027, 0, 20);

/** Returns the next times of a pattern on Redis, or undefined if BullMQ rejects it. */
function timesOnRedis(pattern: string, tz: string, startMs: number): number[] | undefined {
  const times: number[] = [];
  try {
    while (times.length < TIMES) times.push(defaultRepeatStrategy(times.at(-1) ?? startMs, { pattern, tz }) as number);
  } catch {
    return undefined;
  }
  return times;
}

function onSynod(pattern: string, timeZone: string, startMs: number) {
  const translated = translatePattern(pattern);
  const { dst, mergesAtMs } = clockRuleOf(translated, timeZone, startMs);
  const times = nominalTimes({ kind: 'cron', expression: translated.cron, timeZone, dst });
  const next: number[] = [];
  while (next.length < TIMES) next.push(times.next(next.at(-1) ?? startMs) as number);
  return { times: next, mergesAtMs };
}

describe('a pattern of a job scheduler', () => {
  const days = ['*', '?', '*/1', '*/2', '?/10', '*/40', '1-31', '5/9', '13', '31', 'L', '1,L', '10-20/5,*/15'];
  const weekdays = ['*', '?', '*/1', '*/2', '*/7', '*/9', '0-6', '1-7', '7', '1/2', '5-7', 'mon-FRI', 'thu', '6L'];
  const rareWeekdays = ['7L', 'friL,1', '5#2', '7#1', 'sun#5', '*#3'];
  const macros = ['@yearly', '@annually', '@monthly', '@weekly', '@daily', '@hourly', '@minutely', '@secondly'];
  const times = ['*/90 * * * *', '5/15 */30 * * *', '? ? ? ? ?', '*/20 1 1 * * ?', '*/75 * * * * *', '1 * * *'];
  const months = ['0 0 1 */5 *', '0 0 1 */13 *', '0 0 1 MAR/4 *', '0 0 1 jul-dec *', '0 0 30 feb 1', '0 0 L 2 *'];
  const others = [...macros, '@weekdays', '@weekends', ...times, ...months, ' 1  2 * * * '];

  it.each([
    ...days.map((day) => [day, [...weekdays, ...rareWeekdays].map((weekday) => `0 6 ${day} * ${weekday}`)] as const),
    ['other forms', others] as const,
  ])("fires at BullMQ's times: %s", (_, patterns) => {
    for (const pattern of patterns) {
      const expected = [pattern, timesOnRedis(pattern, 'UTC', START_MS)];
      expect([pattern, onSynod(pattern, 'UTC', START_MS).times]).toEqual(expected);
    }
  });

  it('is refused with H, for which BullMQ draws a new value at each run', () => {
    expect(() => translatePattern('H * * * *')).toThrow('H in a pattern is not supported');
  });

  describe.each([
    ['Europe/Berlin', '2027-03-28T01:00Z', '2027-10-30T23:00Z'],
    ['America/New_York', '2027-03-14T07:00Z', '2027-11-07T04:00Z'],
  ])('when the clock changes in %s', (zone, jump, beforeRepeat) => {
    const jumpMs = Date.parse(jump);
    const beforeJumpMs = jumpMs - 3_600_000;
    const unaffected = ['30 * * * *', '30 0-23 * * *', '*/20 1 * * *', '*/30 1-3 * * *', '15 2,3 * * *', '0 2 * * *'];

    it.each(unaffected)("fires at BullMQ's times: %s", (pattern) => {
      for (const startMs of [beforeJumpMs, Date.parse(beforeRepeat)]) {
        expect(onSynod(pattern, zone, startMs)).toEqual({ times: timesOnRedis(pattern, zone, startMs) });
      }
    });

    it('fires a single skipped time at the jump, and finds the patterns that lose runs', () => {
      const [, ...later] = timesOnRedis('30 2 * * *', zone, beforeJumpMs) ?? [];
      expect(onSynod('30 2 * * *', zone, beforeJumpMs)).toEqual({ times: [jumpMs, ...later] });
      expect(onSynod('*/20 2 * * *', zone, START_MS).mergesAtMs).toBe(jumpMs);
      expect(onSynod('*/20 2 * * *', 'Asia/Tokyo', START_MS).mergesAtMs).toBeUndefined();
    });
  });
});
