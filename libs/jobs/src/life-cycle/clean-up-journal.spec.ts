import { aHandlerJob, handlerJobs } from '../features/durable-steps/calls/calls.spec-support.js';
import { aSleep } from '../features/durable-steps/journals.spec-support.js';
import { causeOf, RetryDriver, step } from '../features/durable-steps/retry/journal-retry.spec-support.js';
import { MAX_JOURNAL_BYTES } from '../model/records/journals/journal-sizes.js';
import { anEnd } from '../testing/machine.spec-support.js';
import { MAX_CLEAN_UP_DELAY_MS } from './clean-up-clock.js';

const BOOKING = aHandlerJob({ cleanUpTimeoutMs: 1_000, maxLostAttempts: 1 });
const WITH_ON_FAILURE = { ...BOOKING, onFailure: aHandlerJob() };
const UNDO = [
  { kind: 'cancelled', name: 'hotel', entryKind: 'step' },
  { kind: 'caught', name: 'hotel' },
  step('undo'),
] as const;

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
});

/** Runs an attempt that books a flight and then ends, by default with a timeout. */
function interrupt(jobId = driver.submitOne(BOOKING), end = anEnd('timedOut')): string {
  const attempt = driver.assign(jobId, 'w');
  driver.record(attempt, step('flight'));
  driver.finish('w', attempt, end);
  return jobId;
}

function statusOf(jobId: string): string {
  const { state, journal } = driver.job(jobId);
  return `${state}, clean-up ${journal?.cleanUp?.state ?? 'none'}`;
}

describe('cleaning up after a failure', () => {
  it.each([
    ['timedOut', anEnd('timedOut')],
    ['lost', anEnd('lost')],
    ['ProcessCrashed', anEnd('failed', { errorType: 'ProcessCrashed' })],
    ['DurableStepError', anEnd('failed', { errorType: 'DurableStepError' })],
  ])('a job whose last try ends with %s cleans up, and then fails its call with that error', (type, end) => {
    const caller = driver.startCaller();
    const jobId = interrupt(driver.callAndWait(caller, [BOOKING])[0], end);
    expect(statusOf(jobId)).toBe('ready, clean-up running');
    driver.restarted().checkInvariants();
    driver.attempt(jobId, 'succeeded', ...UNDO);
    expect(driver.callOf(caller.jobId)?.children).toMatchObject([{ state: 'failed', error: { type } }]);
    driver.attempt(caller.jobId, 'failed');
    expect(causeOf(driver.retryWith(caller.jobId, { calledJobs: [driver.job(jobId)] }))).toBe('cleanedUp');
  });

  it.each<[string, (jobId: string) => unknown]>([
    ['finished', (jobId) => driver.attempt(jobId, 'succeeded')],
    ['failed', (jobId) => driver.attempt(jobId, 'failed', ...UNDO)],
    ['timedOut', () => driver.advance(MAX_CLEAN_UP_DELAY_MS + 1_000)],
    ['aborted', (jobId) => driver.command({ type: 'cancelJob', jobId, reason: 'enough', force: true })],
  ])('a job fails with its onFailure when its clean-up ends as %s, despite a cancellation', (outcome, end) => {
    const jobId = interrupt(driver.submitOne(WITH_ON_FAILURE));
    driver.cancel(jobId);
    const followUps = driver.eventsOf(() => end(jobId)).filter(({ type }) => type === 'jobSubmitted');
    expect(statusOf(jobId)).toBe(`failed, clean-up ${outcome}`);
    expect(driver.job(jobId).cancelReason).toContain('it timed out');
    expect(followUps).toHaveLength(1);
  });

  it('a retry finishes a clean-up that was cut short, and no retry keeps a step that was undone', () => {
    const jobId = interrupt();
    driver.attempt(jobId, 'failed', ...UNDO);
    expect(causeOf(driver.retryWith(jobId, { fromEntry: 'hotel' }))).toBe('cleanedUp');
    driver.retry(jobId);
    driver.attempt(jobId, 'succeeded');
    expect(statusOf(jobId)).toBe('failed, clean-up finished');
    expect(causeOf(driver.retry(jobId))).toBe('cleanedUp');
    const redrive = driver.command({ type: 'redriveQueue', queue: BOOKING.queue, limit: 10 });
    expect(redrive).toMatchObject({ redriven: 0, needOwnRetry: 1 });
    driver.retryWith(jobId, { fromEntry: 'flight' });
    expect(statusOf(jobId)).toBe('ready, clean-up none');
  });

  it('a retry resumes the work of a job whose clean-up has undone nothing', () => {
    const jobId = interrupt();
    driver.advance(MAX_CLEAN_UP_DELAY_MS + 1_000);
    driver.retry(jobId);
    expect(statusOf(jobId)).toBe('ready, clean-up none');
    expect(driver.namesOf(jobId)).toEqual(['flight']);
  });

  it('an array fails after its task has cleaned up, and can only start that task afresh', () => {
    const array = driver.submitOne({ ...BOOKING, array: { size: 1, maxRunning: 0, maxFailed: 0 } });
    driver.attempt(interrupt(driver.child(array, 0)), 'succeeded', ...UNDO);
    expect(driver.job(array).state).toBe('failed');
    expect(causeOf(driver.retry(array))).toBe('cleanedUp');
    expect(causeOf(driver.retryWith(array, { part: 0, fromEntry: 'hotel' }))).toBe('cleanedUp');
    expect(causeOf(driver.retryWith(array, { fresh: true }))).toBe('accepted');
  });
});

describe('the called jobs of a job that cleans up', () => {
  function cancelledCaller(): { caller: string; called: string } {
    const attempt = driver.startCaller(BOOKING);
    const [called = ''] = driver.callAndWait(attempt, handlerJobs(2, { cleanUpTimeoutMs: 60_000 }));
    driver.runUntil(called, aSleep('nap', 600_000));
    driver.cancel(attempt.jobId);
    return { caller: attempt.jobId, called };
  }

  it('a clean-up and its time begin when the last called job has ended, even by its own deadline', () => {
    const { caller } = cancelledCaller();
    driver.advance(30_000);
    expect(statusOf(caller)).toBe('waiting, clean-up running');
    driver.restarted().checkInvariants();
    driver.advance(MAX_CLEAN_UP_DELAY_MS + 30_000);
    driver.advance(MAX_CLEAN_UP_DELAY_MS + 500);
    expect(statusOf(caller)).toBe('ready, clean-up running');
    driver.advance(500);
    expect(statusOf(caller)).toBe('cancelled, clean-up timedOut');
  });

  it('a retried consumer that is cancelled waits for its unique key, and then for its called job', () => {
    const consumer = { ...BOOKING, uniqueKey: 'cart' };
    const first = driver.startCaller(consumer);
    driver.command({ type: 'sendMessage', jobId: first.jobId, topic: 'add', data: '', idempotencyKey: '' });
    const [called = ''] = driver.callAndWait(first, handlerJobs(1));
    driver.attempt(called, 'failed');
    driver.attempt(first.jobId, 'failed');
    const successor = driver.startCaller(consumer);
    expect(causeOf(driver.retry(first.jobId))).toBe('accepted');
    // A retry of the called job itself starts it before its caller has the key.
    driver.retry(called);
    driver.assign(called, 'w');
    driver.cancel(first.jobId);
    expect(driver.job(first.jobId).waitReason).toBe('uniqueKey');
    driver.finish('w', successor);
    expect(driver.job(first.jobId).waitReason).toBe('call');
  });

  it('a job that times out beside a running call cleans up after the called job has stopped', () => {
    const attempt = driver.startCaller(BOOKING);
    driver.call(attempt, handlerJobs(1));
    const called = driver.assign(driver.childrenOf(attempt.jobId)[0] ?? '', 'w');
    driver.finish('w', attempt, anEnd('timedOut'));
    expect(statusOf(attempt.jobId)).toBe('waiting, clean-up running');
    driver.finish('w', called, anEnd('succeeded'));
    expect(statusOf(attempt.jobId)).toBe('ready, clean-up running');
    expect(driver.callOf(attempt.jobId)?.cancelled).toBe(true);
  });
});

it('a clean-up has bounded room beyond a journal that is full of called jobs and bytes', () => {
  const first = driver.startCaller(BOOKING);
  driver.record(first, step('book', '1'.repeat(MAX_JOURNAL_BYTES / 2)));
  driver.callAndWait(first, handlerJobs(2));
  driver.cancel(first.jobId);
  const attempt = driver.assign(first.jobId, 'w');
  expect(driver.call(attempt, handlerJobs(1_000), 'undo-parts').outcome).toBe('accepted');
  const writes = ['undo', 'more'].map((name) => ({
    ...attempt,
    entry: step(name, '1'.repeat(1.5 * MAX_JOURNAL_BYTES)),
  }));
  expect(driver.write(...writes)).toMatchObject([{ outcome: 'accepted' }, { outcome: 'refused' }]);
});

it('the time of a clean-up begins when its job gets the unique key that it shares', () => {
  const consumer = { ...BOOKING, uniqueKey: 'cart' };
  const jobId = driver.submitOne(consumer);
  driver.command({ type: 'sendMessage', jobId, topic: 'add', data: '', idempotencyKey: '' });
  interrupt(jobId, anEnd('failed'));
  const successor = driver.startCaller(consumer);
  driver.retry(jobId);
  driver.cancel(jobId);
  driver.advance(5_000);
  expect(statusOf(jobId)).toBe('waiting, clean-up running');
  driver.restarted().checkInvariants();
  driver.finish('w', successor);
  driver.advance(MAX_CLEAN_UP_DELAY_MS + 500);
  expect(statusOf(jobId)).toBe('ready, clean-up running');
  driver.advance(500);
  expect(statusOf(jobId)).toBe('cancelled, clean-up timedOut');
});
