import { parseJobFile } from './job-file.js';

const read = (text: string) => parseJobFile(text, 'jobs.yaml');

describe('retries in a job file', () => {
  it.each([
    ['retries: 1', { maxAttempts: 2 }],
    ['retries: 999', { maxAttempts: 1_000 }],
    ['retries: 0', undefined],
    ['retries: 2, retry: {initial: 1m}', { maxAttempts: 3, initialMs: 60_000 }],
    ['retries: 0, retry: {initial: 1m}', { maxAttempts: 1, initialMs: 60_000 }],
    ['retry: {maxAttempts: 1}', { maxAttempts: 1 }],
  ])('reads %s without a notice', (keys, policy) => {
    const { jobs, notices } = read(`{exec: a, ${keys}}`);
    expect(jobs[0]?.retry).toEqual(policy);
    expect(notices).toEqual([]);
  });

  it('counts alike in steps, scheduled jobs and on-failure jobs', () => {
    const { jobs, schedules } = read(`
schedules: {nightly: {every: 1h, job: {exec: a, retries: 1, onFailure: {exec: b, retries: 2}}}}
jobs: {first: {exec: a, retries: 3}, second: {exec: b, needs: [first]}}`);
    expect(schedules[0]?.spec.job).toMatchObject({
      retry: { maxAttempts: 2 },
      onFailure: { retry: { maxAttempts: 3 } },
    });
    expect(jobs[0]?.workflow?.steps[0]?.job.retry).toEqual({ maxAttempts: 4 });
  });

  it('keeps the meaning of retry: 3, and explains it', () => {
    const { jobs, notices } = read('exec: a\nretry: 3');
    const meaning = '3 tries in all, so 2 retries; write retries: 2 for the same, or retries: 3 for 3 retries';
    expect(jobs[0]?.retry).toEqual({ maxAttempts: 3 });
    expect(notices).toEqual([`jobs.yaml:2: job 1 has retry: 3, which means ${meaning}`]);
  });

  it('gives one notice for many jobs with the same retry', () => {
    const { notices } = read('- {exec: a, retry: 2}\n- {exec: b, retry: 2}\n- {exec: c, retry: 2}');
    expect(notices).toEqual([expect.stringMatching(/^jobs.yaml:1: job 1 .*\(also in 2 other places\)$/)]);
  });

  it.each([
    ['{exec: a, retries: 1, retry: 2}', 'keep only retries'],
    ['{exec: a, retries: 1, retry: {maxAttempts: 2}}', 'keep only retries'],
    ['{exec: a, retries: -1}', 'from 0 to 999'],
    ['{exec: a, retries: 1000}', 'from 0 to 999'],
    ['{exec: a, retries: {backoff: fixed}}', 'go under retry:'],
    ['{retries: 2, jobs: {a: {exec: a}, b: {exec: b}}}', 'write it in each job or step'],
    ['schedules: {s: {every: 1h, retries: 2, job: {exec: a}}}', 'write it in each job or step'],
  ])('refuses %s', (text, advice) => {
    expect(() => read(text)).toThrow(advice);
  });
});
