import { aHandlerJob, handlerJobs } from '../features/durable-steps/calls/calls.spec-support.js';
import { RetryDriver, step } from '../features/durable-steps/retry/journal-retry.spec-support.js';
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

  it('a caller that cleans up cancels its called jobs, whose outcomes do not replace the cancellation', () => {
    const attempt = driver.startCaller(BOOKING);
    const called = driver.callAndWait(attempt, handlerJobs(2));
    driver.cancel(attempt.jobId);
    expect(driver.statesOf(called)).toEqual(['cancelled', 'cancelled']);
    expect(driver.callOf(attempt.jobId)?.error?.type).toBe('JobCancelled');
  });

  it('a full journal still records the cancellation', () => {
    const attempt = driver.startCaller(BOOKING);
    driver.record(attempt, step('a', '1'.repeat(MAX_JOURNAL_BYTES - 1)));
    driver.cancel(attempt.jobId);
    driver.record(attempt, aSleep('nap', 100));
    expect(entriesOf(driver, attempt.jobId)).toEqual(['a succeeded', 'nap failed']);
  });
});
