import { comparedRows, takeTurns } from './comparison.js';
import { formatRows, median, quantile } from './report.js';

describe('a comparison in turns', () => {
  it('measures each contender in each round, every second round the other way around', async () => {
    const order: string[] = [];
    const rounds = await takeTurns('race', [{ name: 'a' }, { name: 'b' }], 3, ({ name }) => {
      order.push(name);
      return Promise.resolve({ place: order.length });
    });
    expect(order.join('')).toBe('abbaab');
    expect([...rounds]).toEqual([
      ['a', [{ place: 1 }, { place: 4 }, { place: 5 }]],
      ['b', [{ place: 2 }, { place: 3 }, { place: 6 }]],
    ]);
  });

  it('says how many times the first one each other is, by the median of the ratios within the rounds', () => {
    // The machine was ten times as fast in the third round. The per-round ratios are 2, 8 and 2, so their median is 2.
    // Dividing the medians (400 / 100) would give 4.
    const rounds = new Map([
      ['first', [{ jobs: 100 }, { jobs: 50 }, { jobs: 1000 }]],
      ['other', [{ jobs: 200 }, { jobs: 400 }, { jobs: 2000 }]],
    ]);
    expect(comparedRows('race', 'jobs', '1/s', rounds)).toEqual([
      { scenario: 'race', metric: 'jobs', contender: 'first', value: 100, unit: '1/s', spread: [50, 1000] },
      { scenario: 'race', metric: 'jobs', contender: 'other', value: 400, unit: '1/s', spread: [200, 2000], times: 2 },
    ]);
  });
});

describe('the table of a report', () => {
  it('lines up figures, and leaves out columns that say nothing', () => {
    const alone = [{ scenario: 's', metric: 'm', value: 1234.5, unit: 'ms' }];
    expect(formatRows(alone)).toBe('s  m  1235  ms');
    const compared = [...alone, { scenario: 's', metric: 'm', contender: 'b', value: 2, unit: 'ms', times: 1.5 }];
    expect(formatRows(compared)).toBe('s  m     1235  ms\ns  m  b  2.00  ms  1.50 times');
  });

  it('shows the spread of the rounds after the unit', () => {
    const row = { scenario: 's', metric: 'm', value: 2, unit: 'ms', spread: [1.5, 120.4] as const };
    expect(formatRows([row])).toBe('s  m  2.00  ms  (1.50 to 120)');
  });
});

describe('medians and quantiles', () => {
  it('the median of an even number of values lies between the two in the middle', () => {
    expect([median([5, 1, 100]), median([4, 1, 2, 100]), median([7]), median([])]).toEqual([5, 3, 7, 0]);
  });

  it('a quantile is the value at its rank', () => {
    const values = Array.from({ length: 100 }, (_value, index) => 100 - index);
    expect([quantile(values, 0), quantile(values, 0.99), quantile(values, 1)]).toEqual([1, 100, 100]);
  });
});
