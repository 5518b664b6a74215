import { parseJobFile } from './job-file.js';

const read = (poll: string) => parseJobFile(`exec: test -f a\npoll: ${poll}`, 'jobs.yaml').jobs[0]?.poll;

describe('poll in a job file', () => {
  it.each([
    ['{every: 1m, timeout: 12h}', { everyMs: 60_000, timeoutMs: 43_200_000 }],
    ['{notYet: 75}', { notYet: [75] }],
    ['{notYet: [1, 2]}', { notYet: [1, 2] }],
    ['', {}],
  ])('reads "%s"', (text, poll) => {
    expect(read(text)).toEqual(poll);
  });

  it.each([
    ['1m', 'such as {every: 1m, timeout: 12h}'],
    ['{interval: 1m}', 'has the key interval'],
    ['{notYet: []}', 'is empty'],
    ['{notYet: [soon]}', 'needs a whole number'],
  ])('refuses %s', (text, advice) => {
    expect(() => read(text)).toThrow(advice);
  });
});
