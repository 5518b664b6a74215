import { EvictionMarks } from './eviction-marks.js';

describe('EvictionMarks', () => {
  it('keeps the highest mark of each user', () => {
    const marks = new EvictionMarks(10);
    marks.note('web', 7);
    marks.note('web', 3);
    marks.note('mail', 5);
    expect(['web', 'mail', 'nightly'].map((user) => marks.through(user))).toEqual([7, 5, -Infinity]);
  });

  it('never hides a gap when there are more users than marks', () => {
    const marks = new EvictionMarks(4);
    for (let order = 1; order <= 100; order += 1) marks.note(`user-${order}`, order);
    for (let order = 1; order <= 100; order += 1) expect(marks.through(`user-${order}`)).toBeGreaterThanOrEqual(order);
    expect(marks.through('another')).toBeLessThan(100);
  });
});
