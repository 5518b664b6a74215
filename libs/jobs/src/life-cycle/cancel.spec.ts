import { aHandlerJob, handlerJobs } from '../features/durable-steps/calls/calls.spec-support.js';
import { causeOf, RetryDriver, step } from '../features/durable-steps/retry/journal-retry.spec-support.js';
import { aSleep, entriesOf } from '../features/durable-steps/journals.spec-support.js';
import { MAX_JOURNAL_BYTES } from '../model/records/journals/journal-sizes.js';
import { anEnd } from '../testing/machine.spec-support.js';

const BOOKING = aHandlerJob({ cleanUpTimeoutMs: 1_000 });
const CAUGHT = { kind: 'caught', name: 'nap' } as const;

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
});

function cancelledInSleep(): string {
  const jobId = driver.submitOne(BOOKING);
  driver.runUntil(jobId, aSleep('nap', 60_000));
  driver.cancel(jobId);
  return jobId;
}

function statusOf(jobId: string): string {
  const { state, journal } = driver.job(jobId);
  return `${state}, clean-up ${journal?.cleanUp?.state ?? 'none'}`;
}

describe('cleaning up after a cancellation', () => {
  it('a cancelled job is woken, may wait again, and can only start afresh once it has cleaned up', () => {
    const jobId = cancelledInSleep();
    driver.runUntil(jobId, aSleep('pause', 100));
    driver.cancel(jobId);
    driver.advance(100);
    driver.attempt(jobId, 'succeeded', CAUGHT, step('undo'));
    expect(entriesOf(driver, jobId)).toEqual(['nap failed', 'pause succeeded', 'undo succeeded']);
    expect(statusOf(jobId)).toBe('cancelled, clean-up finished');
    expect(causeOf(driver.retry(jobId))).toBe('cleanedUp');
    driver.retryWith(jobId, { fresh: true });
    expect(statusOf(jobId)).toBe('ready, clean-up none');
  });

  it('a job that has never started is cancelled without a clean-up', () => {
    const jobId = driver.submitOne(BOOKING);
    driver.cancel(jobId);
    expect(statusOf(jobId)).toBe('cancelled, clean-up none');
  });

  it.each([
    ['cancelled', 'ready, clean-up running'],
    ['failed', 'ready, clean-up running'],
    ['lost', 'ready, clean-up running'],
    ['succeeded', 'succeeded, clean-up none'],
  ] as const)('an interrupted attempt that ends as %s leaves its job %s', (outcome, status) => {
    const attempt = driver.startCaller(BOOKING);
    driver.record(attempt, step('book'));
    driver.cancel(attempt.jobId);
    driver.finish('w', attempt, anEnd(outcome));
    expect(statusOf(attempt.jobId)).toBe(status);
  });

  it('an attempt that cleans up is stopped at the deadline, and a retry resumes its step', () => {
    const jobId = cancelledInSleep();
    const attempt = driver.assign(jobId, 'w');
    driver.record(attempt, CAUGHT);
    expect(driver.machine.activeAttempts('w')).toMatchObject([{ cleansUp: true, cancelRequested: false }]);
    driver.restarted().checkInvariants();
    driver.advance(1_000);
    expect(driver.machine.activeAttempts('w')).toMatchObject([{ cancelRequested: true }]);
    driver.record(attempt, { kind: 'cancelled', name: 'undo', entryKind: 'step' });
    driver.finish('w', attempt, anEnd('cancelled'));
    expect(statusOf(jobId)).toBe('cancelled, clean-up timedOut');
    driver.retry(jobId);
    expect(statusOf(jobId)).toBe('ready, clean-up running');
    expect(driver.namesOf(jobId)).toEqual(['nap']);
  });

  it('force ends a clean-up, and a retry resumes the work if nothing was undone', () => {
    const jobId = cancelledInSleep();
    driver.command({ type: 'cancelJob', jobId, reason: '', force: true });
    expect(statusOf(jobId)).toBe('cancelled, clean-up aborted');
    driver.retry(jobId);
    expect(statusOf(jobId)).toBe('ready, clean-up none');
    expect(entriesOf(driver, jobId)).toEqual(['nap waiting']);
  });

  it('a caller that cleans up cancels its called jobs, whose outcomes do not replace the cancellation', () => {
    const attempt = driver.startCaller(BOOKING);
    const called = driver.callAndWait(attempt, handlerJobs(2));
    driver.cancel(attempt.jobId);
    expect(driver.statesOf(called)).toEqual(['cancelled', 'cancelled']);
    expect(driver.callOf(attempt.jobId)?.error?.type).toBe('JobCancelled');
  });

  it('a cancelled array waits for the clean-up of its task, and its retry resumes a failed clean-up', () => {
    const array = driver.submitOne({ ...BOOKING, array: { size: 1, maxRunning: 0, maxFailed: 0 } });
    const task = driver.child(array, 0);
    driver.runUntil(task, aSleep('nap', 60_000));
    driver.cancel(array);
    driver.attempt(task, 'failed', CAUGHT);
    expect(statusOf(task)).toBe('cancelled, clean-up failed');
    driver.retry(array);
    expect(statusOf(driver.child(array, 0))).toBe('ready, clean-up running');
  });

  it('a full journal still records the cancellation', () => {
    const attempt = driver.startCaller(BOOKING);
    driver.record(attempt, step('a', '1'.repeat(MAX_JOURNAL_BYTES - 1)));
    driver.cancel(attempt.jobId);
    driver.record(attempt, aSleep('nap', 100));
    expect(entriesOf(driver, attempt.jobId)).toEqual(['a succeeded', 'nap failed']);
  });
});
