import { UsageError } from '@synod/config';
import { parseTime } from '@synod/job-file';
import { ownTimeZone } from './time-text.js';

const berlin = () => 'Europe/Berlin';
const EVE = Date.UTC(2026, 11, 24, 8);

describe('a time', () => {
  it.each([
    ['2026-12-24T08:00Z', EVE],
    ['2026-12-24 08:00:00.000 UTC', EVE],
    ['2026-12-24T09:00:00+01:00', EVE],
    ['2026-12-24T13:30+0530', EVE],
    ['2026-12-24T00:00-08', EVE],
    ['1798099200', EVE],
    ['1798099200000', EVE],
    ['2026-12-24T08:00:00.25Z', EVE + 250],
    ['2026-12-24 09:00', EVE],
    ['2026-12-24', EVE - 9 * 3_600_000],
    ['2026-12-23T24:00', EVE - 9 * 3_600_000],
  ])('%s is understood', (text, timeMs) => {
    expect(parseTime(text, berlin)).toBe(timeMs);
  });

  it.each([
    ['2026-02-30', 'a day of the calendar'],
    ['2026-13-01T00:00Z', 'a day of the calendar'],
    ['2026-12-24T25:00Z', 'a time of the day'],
    ['179809920', 'a date or a time, such as 2026-12-24,'],
    ['17980992000', 'a date or a time, such as 2026-12-24,'],
    ['24.12.2026', 'a date or a time, such as 2026-12-24,'],
    ['12/24/2026', 'a date or a time, such as 2026-12-24,'],
    ['tomorrow', 'a date or a time, such as 2026-12-24,'],
    ['2026-03-29T02:30', 'jumps over this one'],
    ['2026-10-25T02:30', '2026-10-25T00:30:00.000Z or 2026-10-25T01:30:00.000Z: the clock of Europe/Berlin shows this'],
  ])('%s is refused: %s', (text, message) => {
    expect(() => parseTime(text, berlin)).toThrow(message);
  });

  it('without an offset is refused when there is no default time zone', () => {
    expect(() => parseTime('2026-12-24T08:00')).toThrow('a time with its zone');
  });
});

describe('the zone of this machine', () => {
  it.each([
    ['Europe/Berlin', 'Europe/Berlin'],
    [':Asia/Kolkata', 'Asia/Kolkata'],
    ['/usr/share/zoneinfo/Europe/Paris', 'Europe/Paris'],
    ['', 'UTC'],
  ])('TZ=%s is %s', (TZ, name) => {
    expect(ownTimeZone({ TZ })).toBe(name);
  });

  it.each(['CET-1CEST,M3.5.0,M10.5.0/3', 'Berlin', '/etc/none'])('TZ=%s is refused, and not taken for UTC', (TZ) => {
    expect(() => ownTimeZone({ TZ })).toThrow(UsageError);
  });
});
