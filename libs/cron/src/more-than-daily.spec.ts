import { isMoreThanDaily } from './more-than-daily.js';

it.each([
  ['@daily', false],
  ['30 2 * * mon-fri', false],
  ['0 0 29 2 *', false],
  ['@hourly', true],
  ['0 0,23 1 1 *', true],
  ['* 0 0 * * *', true],
])('the cron expression %s is due more than daily: %s', (expression, expected) => {
  expect(isMoreThanDaily({ kind: 'cron', expression, timeZone: 'Pacific/Auckland', dst: 'both' })).toBe(expected);
});

it('an interval is due more than daily if it is shorter than a day', () => {
  const every = (hours: number) => isMoreThanDaily({ kind: 'every', everyMs: hours * 3_600_000, offsetMs: 0 });
  expect([23, 24, 36].map(every)).toEqual([true, false, false]);
});
