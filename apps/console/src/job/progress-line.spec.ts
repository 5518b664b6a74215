import { lastProgress } from './progress-line.js';

describe('progress in the output', () => {
  it('is that of the last progress line', () => {
    expect(lastProgress(['[progress 5%]', '[progress 40.5%] 4 of 10', 'more'])).toEqual({
      percent: 40.5,
      text: '4 of 10',
    });
  });

  it('ignores lines that only mention progress, or exceed 100 %', () => {
    expect(lastProgress(['echo [progress 5%]', '[progress 101%]', ''])).toBeUndefined();
  });
});
