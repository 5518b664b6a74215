import { addMonths, dateIn, datesOf, isDate, weekdayOf } from './dates.js';
import { describeDays, describeTimes, worstStateOf } from './day-states.js';
import { toggledTime } from './selected-times.js';

describe('the calendar', () => {
  it('gives a day the state of its one bad hour', () => {
    expect(worstStateOf([{ counts: { s: 22, r: 1, f: 1 } }])).toBe('failed');
    expect(worstStateOf([{ counts: { s: 23, m: 1 } }])).toBe('missing');
    expect(worstStateOf([{ counts: { '-': 24 } }])).toBeUndefined();
  });

  it('counts the times of many days, with the bad ones first', () => {
    const days = [{ counts: { s: 8_000 } }, { counts: { s: 23, o: 1 } }, { counts: { f: 1, '-': 23 } }];
    expect(describeTimes(days)).toBe('1 failed, 1 outdated, 8,023 succeeded');
  });

  it("names the runs with other parameters, and says that they aren't counted", () => {
    expect(describeDays([{ counts: { m: 1 }, otherValueCounts: { s: 2, f: 1 } }])).toBe(
      '1 missing; 3 runs with other parameters (1 failed, 2 succeeded), not counted',
    );
    expect(describeDays([{ counts: { '-': 1 }, otherValueCounts: { s: 1 } }])).toBe(
      '1 run with other parameters (1 succeeded), not counted',
    );
    expect(describeDays([{ counts: { s: 1 }, otherValueCounts: {} }])).toBe('1 succeeded');
  });

  it('knows leap years, weekdays and the date in another time zone', () => {
    expect(datesOf('2028-02')).toHaveLength(29);
    expect(addMonths('2026-01', -11)).toBe('2025-02');
    expect(weekdayOf('2026-12-20')).toBe(7);
    expect(dateIn('Asia/Tokyo', Date.parse('2026-12-31T15:00Z'))).toBe('2027-01-01');
    expect(['2026-02-28', '2026-02-30', '2026-13-01', 'x'].filter(isDate)).toEqual(['2026-02-28']);
  });

  it('keeps a selection of times free of gaps', () => {
    const all = [1, 2, 3, 4, 5];
    const selected = toggledTime(all, toggledTime(all, undefined, 4), 1);
    expect(selected).toEqual({ fromMs: 1, toMs: 4 });
    expect(toggledTime(all, selected, 1)).toEqual({ fromMs: 2, toMs: 4 });
    expect(toggledTime(all, selected, 3)).toEqual({ fromMs: 1, toMs: 2 });
    expect(toggledTime(all, { fromMs: 2, toMs: 2 }, 2)).toBeUndefined();
  });
});
