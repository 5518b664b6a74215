import { decodeSize, formatSize } from './size.js';

describe('a size', () => {
  it.each([
    ['1048576', 2 ** 20],
    ['512m', 2 ** 29],
    ['512Mi', 2 ** 29],
    ['512 MB', 2 ** 29],
    ['1.5GiB', 1.5 * 2 ** 30],
    ['2t', 2 ** 41],
  ])('%s is %i bytes', (text, bytes) => {
    expect(decodeSize(text)).toBe(bytes);
  });

  it.each(['', 'lots', '5x', '-1', '1e3', '1,5g'])('%j is none', (text) => {
    expect(decodeSize(text)).toBe(text);
  });

  it('is shown in the largest unit that it has whole', () => {
    expect([0, 1_000, 2 ** 16, 2 ** 26, 2 ** 30, 2 ** 50].map(formatSize)).toEqual([
      '0',
      '1000',
      '64Ki',
      '64Mi',
      '1Gi',
      '1024Ti',
    ]);
  });
});
