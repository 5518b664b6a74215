import { chosenZone } from './time-zone.js';
import { parseTimeField, timeField, timeOf } from './times.js';

describe("times in the page's time zone", () => {
  it.each([
    ['UTC', '2026-07-01 00:30:00'],
    ['Asia/Kathmandu', '2026-07-01 06:15:00'],
    ['America/St_Johns', '2026-06-30 22:00:00'],
  ])('are shown and read back in %s', (zone, text) => {
    chosenZone.value = zone;
    const timeMs = Date.parse('2026-07-01T00:30Z');
    expect(timeOf(timeMs)).toBe(text);
    expect(parseTimeField(timeField(timeMs))).toBe(timeMs);
  });

  it('follow daylight saving changes', () => {
    chosenZone.value = 'Europe/Berlin';
    const skippedMs = parseTimeField('2026-03-29T02:30');
    expect(timeOf(skippedMs)).toBe('2026-03-29 03:30:00');
    expect(parseTimeField('2026-10-25T02:30')).toBe(Date.parse('2026-10-25T00:30Z'));
    expect(parseTimeField('2026-10-25T03:30')).toBe(Date.parse('2026-10-25T02:30Z'));
  });

  it('are NaN for an empty field', () => {
    expect(parseTimeField('')).toBeNaN();
  });
});
