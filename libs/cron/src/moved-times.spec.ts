import { MovedTimes } from './moved-times.js';
import { nominalTimes, previewTimes } from './nominal-times.js';
import type { DstRule, Timing } from './timing.js';
import { WorkingDays } from './working-days.js';

const DAY_MS = 86_400_000;
const WEEK = { weekdays: ['mon', 'tue', 'wed', 'thu', 'fri'], except: [], also: [] };
const ALL_WEEK = [...WEEK.weekdays, 'sat', 'sun'];
type Changes = Partial<ConstructorParameters<typeof WorkingDays>[0]>;

function cron(expression: string, timeZone = 'UTC', dst: DstRule = 'cron'): Timing {
  return { kind: 'cron', expression, timeZone, dst };
}

function moved(timing: Timing, to: 'next' | 'previous', changes: Changes = {}): MovedTimes {
  return new MovedTimes(nominalTimes(timing), { days: new WorkingDays({ ...WEEK, ...changes }), to });
}

function preview(times: MovedTimes, after: string, count: number): string[] {
  return previewTimes(times, Date.parse(after), count).map((timeMs) => new Date(timeMs).toISOString().slice(0, 16));
}

function dates(first: string, count: number, stepDays = 1): string[] {
  const dateAt = (index: number) => new Date(Date.parse(first) + index * stepDays * DAY_MS).toISOString();
  return Array.from({ length: count }, (_, index) => dateAt(index).slice(0, 10));
}

describe('times that move from days off', () => {
  it.each([
    ['1', 'next', 0],
    ['1W', 'next', 0],
    ['L', 'previous', -1],
    ['LW', 'previous', -1],
  ] as const)('%s with %s gives the working day at that end of each month, for four years', (day, to, end) => {
    const except = [...dates('2027-01-01', 290, 5), ...dates('2027-12-24', 14)];
    const working = dates('2027-01-01', 1_461).filter(
      (date) => ![0, 6].includes(new Date(date).getUTCDay()) && !except.includes(date),
    );
    const months = [...new Set(working.map((date) => date.slice(0, 7)))];
    const expected = months.map((month) => `${working.filter((date) => date.startsWith(month)).at(end)}T06:00`);
    expect(preview(moved(cron(`0 6 ${day} * *`), to, { except }), '2027-01-01', 48)).toEqual(expected);
  });

  it('a search that starts between a day off and its working day finds the moved time', () => {
    const times = moved(cron('30 0 1 * *', 'Pacific/Auckland'), 'next', { except: ['2027-01-01'] });
    expect(preview(times, '2027-01-02', 1)).toEqual(['2027-01-03T11:30']);
    expect(times.originalDateOf(Date.parse('2027-01-03T11:30Z'))).toBe('2027-01-01');
  });

  it.each(['next', 'previous'] as const)('a daily time that the clock skips on a Sunday adds no run with %s', (to) => {
    expect(preview(moved(cron('30 2 * * *', 'Europe/Berlin'), to), '2026-03-27', 3)).toEqual([
      '2026-03-27T01:30',
      '2026-03-30T00:30',
      '2026-03-31T00:30',
    ]);
  });

  it.each([
    ['cron', '28 3', ['2026-03-29T01:00']],
    ['skip', '28 3', []],
    ['cron', '24 10', ['2026-10-25T00:30']],
    ['both', '24 10', ['2026-10-25T00:30', '2026-10-25T01:30']],
  ] as const)('the rule %s applies to a time that moves from %s onto a clock change', (dst, day, expected) => {
    const times = moved(cron(`30 2 ${day} *`, 'Europe/Berlin', dst), 'next', { weekdays: ['sun'] });
    const found = preview(times, '2026-03-01', 3).filter((time) => time.startsWith('2026'));
    expect(found).toEqual(expected);
    for (const time of found) expect(times.originalDateOf(Date.parse(`${time}Z`))).toMatch(/^2026-(03-28|10-24)$/);
  });

  it('an interval keeps each time of day, in order', () => {
    const times = moved({ kind: 'every', everyMs: 36 * 3_600_000, offsetMs: 0 }, 'next', { weekdays: ['thu'] });
    expect(preview(times, '1970-01-02', 3)).toEqual(['1970-01-08T00:00', '1970-01-08T12:00', '1970-01-15T00:00']);
  });

  it.each(['next', 'previous'] as const)(
    'with %s, the timer’s progress leaves out nothing while the set stays',
    (to) => {
      const days = new WorkingDays({ ...WEEK, weekdays: ['tue', 'sun'], except: ['2026-03-31', '2026-10-20'] });
      const timings: Timing[] = [
        cron('15,45 2,20 * * fri,sat', 'Europe/Berlin'),
        cron('15,45 2 * * mon,thu', 'Europe/Berlin', 'both'),
        { kind: 'every', everyMs: 17 * 3_600_000, offsetMs: 0 },
      ];
      for (const times of timings.map(nominalTimes)) {
        for (const start of ['2026-03-24', '2026-10-18']) {
          const all = new MovedTimes(times, { days, to });
          const expected = previewTimes(all, Date.parse(start), 16);
          let originalDate = '';
          for (const [index, nominalMs] of expected.slice(0, -1).entries()) {
            originalDate = [originalDate, all.originalDateOf(nominalMs)].sort()[1] ?? '';
            const rest = new MovedTimes(times, { days, to }, { nominalMs, originalDate });
            expect(rest.next(nominalMs)).toBe(expected[index + 1]);
          }
        }
      }
    },
  );

  it('the times of a holiday of several months fire once, on its far side', () => {
    const changes = { weekdays: ALL_WEEK, except: dates('2027-01-20', 100) };
    expect(preview(moved(cron('0 6 1 * *'), 'next', changes), '2027-01-02', 2)).toEqual([
      '2027-04-30T06:00',
      '2027-05-01T06:00',
    ]);
    expect(preview(moved(cron('0 6 1 * *'), 'previous', changes), '2027-01-02', 2)).toEqual([
      '2027-01-19T06:00',
      '2027-05-01T06:00',
    ]);
  });

  it('a time crosses the longest holiday that a set can have', () => {
    const changes = { weekdays: ['mon'], except: dates('2027-01-04', 1_000, 7) };
    const monday = dates('2027-01-04', 1_001, 7).at(-1);
    expect(preview(moved(cron('0 6 * * *'), 'next', changes), '2027-01-01', 1)).toEqual([`${monday}T06:00`]);
  });

  it.each(['next', 'previous'] as const)('a set without working days gives no times with %s', (to) => {
    expect(preview(moved(cron('0 6 1 * *'), to, { weekdays: [] }), '2027-01-01', 1)).toEqual([]);
  });
});
