import { addDays, utcDateAt } from './dates.js';
import { hasSucceeded, MAX_KEPT_MONTHS, mayBeForgotten, withFailedRun, withSuccessOn } from './run-days.js';
import type { RunDays } from './run-days.js';
import { upstreamsFirst } from './upstreams.js';

const withSuccesses = (dates: readonly string[]): RunDays => dates.reduce(withSuccessOn, { months: [], failures: [] });
const lastDays = (count: number) => Array.from({ length: count }, (_, at) => addDays('2026-12-31', at + 1 - count));

it.each([
  ['2026-01-01', -1, '2025-12-31'],
  ['2024-03-01', -1, '2024-02-29'],
  ['2100-03-01', -1, '2100-02-28'],
  ['2000-12-31', -366, '1999-12-31'],
  ['2026-12-31', 1, '2027-01-01'],
])('%s plus %i days is %s', (date, days, expected) => {
  expect(addDays(date, days)).toBe(expected);
});

it('a time has the date that it has in UTC', () => {
  expect(utcDateAt(Date.UTC(2026, 11, 29, 23, 59))).toBe('2026-12-29');
});

it('a schedule remembers more than 1,024 days, and knows which it has forgotten', () => {
  const days = withSuccesses(lastDays(1_200));
  expect(days.months).toHaveLength(MAX_KEPT_MONTHS);
  expect(lastDays(1_024).every((date) => hasSucceeded(days, date) && !mayBeForgotten(days, date))).toBe(true);
  expect([hasSucceeded(days, '2023-12-31'), mayBeForgotten(days, '2023-12-31')]).toEqual([false, true]);
});

it('a success far in the future or the past is remembered, and costs no recent day', () => {
  const days = withSuccesses([...lastDays(1_200), '2099-01-01', '2001-01-01']);
  expect(['2099-01-01', '2001-01-01', ...lastDays(900)].every((date) => hasSucceeded(days, date))).toBe(true);
});

it('a failure takes back the success of its own day only', () => {
  const days = withFailedRun(withSuccesses(lastDays(2)), { date: '2026-12-31', jobId: 'j', state: 'failed' });
  expect(lastDays(2).map((date) => hasSucceeded(days, date))).toEqual([true, false]);
});

it('schedules are sorted after their upstreams, also through one that is not among them', () => {
  const upstreams: Record<string, string[]> = { mail: ['report'], report: ['report', 'orders'] };
  expect(upstreamsFirst(['a', 'mail', 'z', 'orders'], (id) => upstreams[id] ?? [])).toEqual([
    'a',
    'orders',
    'mail',
    'z',
  ]);
});
