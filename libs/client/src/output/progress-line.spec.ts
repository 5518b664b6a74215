import { checkFraction, progressLine, readProgressLine } from './progress-line.js';

describe('a line of progress', () => {
  it.each([
    [0.4, '4 of 10 files', '[progress 40%] 4 of 10 files', 0.4],
    [0.12345, undefined, '[progress 12.3%]', 0.123],
    [7, 'two\nlines', '[progress 100%] two lines', 1],
    [NaN, '0 of 0', '[progress 0%] 0 of 0', 0],
    [Infinity, '', '[progress 100%]', 1],
    [-1, '', '[progress 0%]', 0],
  ])('%d, %j is written as %j', (fraction, text, line, read) => {
    expect(progressLine(fraction, text)).toBe(line);
    const mark = readProgressLine(line);
    expect(mark?.fraction).toBeCloseTo(read);
    expect(mark?.text).toBe((text ?? '').replace('\n', ' '));
  });

  it.each(['40%', '[progress]', '[progress 400%]', ' [progress 4%]', '[progress 4%]x', '[progress -1%]'])(
    '%j is none',
    (line) => {
      expect(readProgressLine(line)).toBeUndefined();
    },
  );
});

it('a handler that reports a percentage or an object as its progress gets one warning', () => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  try {
    for (const fraction of [0, 0.5, 1.0001]) checkFraction(fraction, 'fractions');
    for (const percent of [50, 100]) checkFraction(percent, 'percentages');
    checkFraction({ done: 3 }, 'objects');
    expect(warn.mock.calls.map(([message]) => message)).toEqual([
      expect.stringContaining('percentages reported 50'),
      expect.stringContaining('objects reported a value of the type object'),
    ]);
  } finally {
    warn.mockRestore();
  }
});
