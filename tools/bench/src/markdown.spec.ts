import { formatMarkdown } from './markdown.js';

describe('formatMarkdown', () => {
  it('gives each contender a line and each metric a column', () => {
    const markdown = formatMarkdown([
      { scenario: 'commands', metric: 'rate', contender: 'Synod', value: 12_345, unit: 'jobs/s' },
      { scenario: 'commands', metric: 'rate', contender: 'xargs', value: 650, unit: 'jobs/s' },
      { scenario: 'commands', metric: 'CPU', contender: 'Synod', value: 0.12345, unit: 'ms/job' },
      { scenario: 'commands', metric: 'CPU', contender: 'xargs', value: 1.4, unit: 'ms/job' },
    ]);

    expect(markdown.split('\n')).toEqual([
      '| commands | rate (jobs/s) | CPU (ms/job) |',
      '|---|---:|---:|',
      '| Synod | 12,300 | 0.123 |',
      '| xargs | 650 | 1.40 |',
    ]);
  });

  it('gives each metric a line if there are more than eight', () => {
    const markdown = formatMarkdown(
      'abcdefghi'.split('').map((metric) => ({ scenario: 'calls', metric, contender: 'Synod', value: 1, unit: 'ms' })),
    );

    expect(markdown.split('\n').slice(0, 3)).toEqual(['| calls | Synod |', '|---|---:|', '| a (ms) | 1.00 |']);
  });

  it('gives each scenario a table, and leaves out the rows that compare nothing', () => {
    const markdown = formatMarkdown([
      { scenario: 'disk', metric: 'flush', value: 1, unit: 'ms' },
      { scenario: 'one', metric: 'rate', contender: 'a', value: 100, unit: '1/s' },
      { scenario: 'three', metric: 'rate', contender: 'a', value: 200, unit: '1/s' },
    ]);

    expect(markdown.split('\n\n')).toEqual([
      '| one | rate (1/s) |\n|---|---:|\n| a | 100 |',
      '| three | rate (1/s) |\n|---|---:|\n| a | 200 |',
    ]);
  });

  it('puts the spread of the rounds beside the median', () => {
    const markdown = formatMarkdown([
      { scenario: 'one', metric: 'submit', contender: 'a', value: 2, unit: 'ms', spread: [1.5, 3] },
    ]);

    expect(markdown.split('\n').at(-1)).toBe('| a | 2.00 (1.50 to 3.00) |');
  });

  it('leaves a cell empty if the contender has no such figure', () => {
    const markdown = formatMarkdown([
      { scenario: 'one', metric: 'rate', contender: 'a', value: 100, unit: '1/s' },
      { scenario: 'one', metric: 'CPU', contender: 'b', value: 200, unit: 'ms' },
    ]);

    expect(markdown.split('\n').slice(2)).toEqual(['| a | 100 |  |', '| b |  | 200 |']);
  });
});
