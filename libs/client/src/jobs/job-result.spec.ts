import type { Attempt, Job, JobState } from '../generated/api-types.js';
import { JobFailedError, resultOf } from './job-result.js';

function job(state: JobState, attempts: readonly Partial<Attempt>[] = [], more: Partial<Job> = {}): Job {
  const empty = { state, errorType: '', message: '', signal: '', result: Buffer.alloc(0), stderrTail: Buffer.alloc(0) };
  return {
    jobId: 'j1',
    state,
    cancelReason: '',
    ...more,
    attempts: attempts.map((it) => ({ ...empty, ...it })),
  } as Job;
}

function failure(ended: Job): { message: string; cause: unknown } {
  try {
    resultOf(ended);
  } catch (error) {
    expect(error).toBeInstanceOf(JobFailedError);
    expect(error).toMatchObject({ name: 'JobFailedError', code: 'jobFailed', job: ended });
    return error as JobFailedError & { cause: unknown };
  }
  throw new Error('it has a result');
}

describe('the result of a job', () => {
  it.each([
    ['{"a":1}', { a: 1 }],
    ['plain', 'plain'],
    ['', undefined],
  ])('%j is read as %j', (text, value) => {
    expect(resultOf(job('succeeded', [{ result: Buffer.from(text) }]))).toEqual(value);
  });

  it('reading a result throws if a secret was masked in it, but not if it only contains the text of the mask', () => {
    const result = Buffer.from('[synod:secret]');
    expect(() => resultOf(job('succeeded', [{ result, resultMasked: true }]))).toThrow('a secret was masked');
    expect(resultOf(job('succeeded', [{ result, resultMasked: false }]))).toBe('[synod:secret]');
  });

  it('an error of a handler keeps its name, message and stack', () => {
    const stack = 'AddressRefused: no such box\n    at send (mailer.mjs:7:9)';
    const last = { errorType: 'AddressRefused', message: 'no such box', stderrTail: Buffer.from(`${stack}\n`) };
    const { message, cause } = failure(job('failed', [{}, last]));
    expect(message).toBe('job j1 failed after 2 attempts: AddressRefused: no such box');
    expect(cause).toMatchObject({ name: 'AddressRefused', message: 'no such box', stack });
  });

  it.each([
    [job('cancelled', [{}], { cancelReason: 'wrong input' }), 'job j1 was cancelled: wrong input'],
    [job('expired'), 'job j1 expired'],
    [job('failed', [{ state: 'timedOut' }]), 'job j1 failed: timedOut'],
    [job('failed', [{ exitCode: 3 }]), 'job j1 failed: exit status 3'],
  ])('others say how they ended', (ended, text) => {
    expect(failure(ended).message).toBe(text);
  });
});

describe('the result of a step whose record is gone', () => {
  it('is an error, and not an empty result', async () => {
    const step = job('succeeded', [], { attemptsNotKept: true });
    await expect(Promise.resolve(step).then(resultOf)).rejects.toMatchObject({ code: 'notFound' });
  });
});
