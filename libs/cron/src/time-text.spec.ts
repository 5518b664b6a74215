import { readPeriod } from './time-text.js';

describe('the period that a text stands for', () => {
  it.each([
    ['an ordinary day', '2026-12-20', 'Europe/Berlin', '2026-12-19T23:00Z', 24],
    ['a day that loses an hour', '2026-03-29', 'Europe/Berlin', '2026-03-28T23:00Z', 23],
    ['a day that gains an hour', '2026-10-25', 'Europe/Berlin', '2026-10-24T22:00Z', 25],
    ['a day without midnight', '2026-09-06', 'America/Santiago', '2026-09-06T04:00Z', 23],
    ['the day before one without midnight', '2026-09-05', 'America/Santiago', '2026-09-05T04:00Z', 24],
    ['a day with two midnights', '2026-11-01', 'America/Havana', '2026-11-01T04:00Z', 25],
    ['a day at a fixed offset', '2026-12-31', '+05:30', '2026-12-30T18:30Z', 24],
  ])('is the whole of %s', (_, date, zone, start, hours) => {
    const firstMs = Date.parse(start);
    expect(readPeriod(date, () => zone)).toEqual({ firstMs, lastMs: firstMs + hours * 3_600_000 - 1 });
  });

  it.each(['2026-12-20T00:00', '2026-12-19T23:00Z', '1797721200'])('is one instant for %s', (text) => {
    const timeMs = Date.UTC(2026, 11, 19, 23);
    expect(readPeriod(text, () => 'Europe/Berlin')).toEqual({ firstMs: timeMs, lastMs: timeMs });
  });
});
