import { nominalTimes, previewTimes } from './nominal-times.js';
import { WorkingDays } from './working-days.js';

const WEEK = { weekdays: ['mon', 'tue', 'wed', 'thu', 'fri'], except: [], also: [] };
type Changes = Partial<ConstructorParameters<typeof WorkingDays>[0]>;

function next(expression: string, timeZone: string, after: string, count: number, changes: Changes = {}): string[] {
  const times = nominalTimes({ kind: 'cron', expression, timeZone, dst: 'cron' });
  const working = new WorkingDays({ ...WEEK, ...changes }).filter(times, timeZone);
  return previewTimes(working, Date.parse(after), count).map((timeMs) => new Date(timeMs).toISOString().slice(0, 16));
}

describe('working days', () => {
  it('leave out weekends and holidays, and keep extra days', () => {
    const changes = { except: ['2026-12-21'], also: ['2026-12-19'] };
    expect(next('0 6 * * *', 'UTC', '2026-12-18T00:00Z', 3, changes)).toEqual([
      '2026-12-18T06:00',
      '2026-12-19T06:00',
      '2026-12-22T06:00',
    ]);
  });

  it.each([
    ['Pacific/Auckland', '2026-12-20T11:00'],
    ['America/Los_Angeles', '2026-12-21T08:00'],
    ['+05:30', '2026-12-20T18:30'],
  ])('begin at midnight in %s', (timeZone, monday) => {
    expect(next('* * * * * *', timeZone, '2026-12-19T20:00Z', 1)).toEqual([monday]);
  });

  it.each([
    ['2026-03-28T12:00Z', '2026-03-29T22:00'],
    ['2026-10-24T12:00Z', '2026-10-25T23:00'],
  ])('begin at midnight after the clocks changed on the weekend of %s', (saturday, monday) => {
    expect(next('* * * * *', 'Europe/Berlin', saturday, 1)).toEqual([monday]);
  });

  it('end the search for a schedule that is due only on days off, after its extra days', () => {
    expect(next('0 6 * * sun', 'UTC', '2026-01-01T00:00Z', 5)).toEqual([]);
    expect(next('0 6 * * sun', 'UTC', '2026-01-01T00:00Z', 5, { also: ['2040-01-01'] })).toEqual(['2040-01-01T06:00']);
  });
});
