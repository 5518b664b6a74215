import { aHandlerJob } from '../features/durable-steps/calls/calls.spec-support.js';
import { aSleep } from '../features/durable-steps/journals.spec-support.js';
import { causeOf, RetryDriver, step } from '../features/durable-steps/retry/journal-retry.spec-support.js';
import { featureLabels } from '../services/placement/worker-features.js';
import type { AttemptRef } from '../model/commands/commands.js';
import { anEnd, aWorker } from '../testing/machine.spec-support.js';
import { MAX_CLEAN_UP_DELAY_MS } from './clean-up-clock.js';

const BOOKING = aHandlerJob({ cleanUpTimeoutMs: 1_000, killGraceMs: 100, maxLostAttempts: 1 });
const WORKER = aWorker('hung', { handlers: ['work'], labels: featureLabels(['journals', 'journalsV2']) });
const UNDO = [
  { kind: 'cancelled', name: 'hotel', entryKind: 'step' },
  { kind: 'caught', name: 'hotel' },
  step('undo'),
] as const;

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
  driver.open(WORKER);
});

function listAsStopped({ jobId, attempt }: AttemptRef): void {
  const stoppedHandlers = [{ jobId, attempt, steps: ['hotel'] }];
  driver.command({ type: 'openAgentSession', worker: WORKER, held: [], stoppedHandlers });
}

/** Runs an attempt that times out, and whose handler goes on. */
function hang(jobId = driver.submitOne(BOOKING)): string {
  const attempt = driver.assign(jobId, 'hung');
  listAsStopped(attempt);
  driver.finish('hung', attempt, anEnd('timedOut'));
  return jobId;
}

const cleanUpOf = (jobId: string) => driver.job(jobId).journal?.cleanUp;

describe('a handler that is still running after it was told to stop', () => {
  it.each<[string, string, () => unknown]>([
    ['returns', 'finished', () => driver.open(WORKER)],
    [
      'is lost with its worker',
      'overlapped',
      () => driver.command({ type: 'closeWorker', workerId: 'hung', incarnation: 1, cause: 'lost' }),
    ],
    ['ends with the process of its worker', 'overlapped', () => driver.open({ ...WORKER, incarnation: 2 })],
  ])('a clean-up waits until the stopped handler %s, and ends as %s', (_, outcome, end) => {
    const jobId = hang();
    driver.advance(1_099);
    expect(() => driver.assign(jobId, 'w')).toThrow('jobChanged');
    expect(driver.restarted().handlersInTheWay(jobId)?.awaited).toMatchObject({ workerId: 'hung' });
    end();
    driver.attempt(jobId, 'succeeded', ...UNDO);
    expect(cleanUpOf(jobId)?.state).toBe(outcome);
  });

  it('a clean-up that stops waiting names the step, and finishes only when its undos have run again', () => {
    const jobId = hang();
    driver.advance(1_100);
    expect(driver.machine.handlersInTheWay(jobId)).toBeUndefined();
    driver.attempt(jobId, 'failed', ...UNDO);
    driver.open(WORKER);
    driver.retry(jobId);
    driver.attempt(jobId, 'succeeded');
    expect(cleanUpOf(jobId)).toMatchObject({ state: 'overlapped', overtook: { jobId, attempt: 1, steps: ['hotel'] } });
    expect(causeOf(driver.retry(jobId))).toBe('cleanedUp');
    driver.retryWith(jobId, { fromEntry: 'undo' });
    driver.attempt(jobId, 'succeeded', step('undo'));
    expect(cleanUpOf(jobId)?.state).toBe('finished');
  });

  it("a caller's clean-up waits for the handler of a called job that has ended", () => {
    const caller = driver.assign(driver.submitOne(BOOKING), 'w');
    const called = hang(driver.callAndWait(caller, [aHandlerJob()])[0]);
    driver.cancel(caller.jobId);
    listAsStopped({ ...caller, jobId: called });
    expect(driver.machine.handlersInTheWay(caller.jobId)?.awaited?.jobId).toBe(called);
  });

  it('a clean-up has overlapped if a worker that was cut off comes back with the running handler', () => {
    const attempt = driver.assign(driver.submitOne(BOOKING), 'hung');
    driver.start('hung', attempt);
    driver.command({ type: 'closeWorker', workerId: 'hung', incarnation: 1, cause: 'lost' });
    const cleaning = driver.assign(attempt.jobId, 'w');
    listAsStopped(attempt);
    driver.finish('w', cleaning, anEnd('succeeded'));
    expect(cleanUpOf(attempt.jobId)?.state).toBe('overlapped');
  });

  it('a clean-up stops waiting for a stopped attempt that its worker never reports', () => {
    const attempt = driver.assign(driver.submitOne(BOOKING), 'hung');
    driver.start('hung', attempt);
    listAsStopped(attempt);
    driver.cancel(attempt.jobId);
    driver.advance(1_100);
    driver.attempt(attempt.jobId, 'succeeded', ...UNDO);
    expect(cleanUpOf(attempt.jobId)?.state).toBe('overlapped');
  });

  it("a worker can't hold a job back by listing another worker's attempt", () => {
    listAsStopped(driver.assign(driver.submitOne(BOOKING), 'w'));
    expect(driver.machine.hasStoppedHandlers).toBe(false);
  });
});

describe("a clean-up's time", () => {
  it('a clean-up spends time on its attempts and sleeps, but none on waiting for an attempt', () => {
    const jobId = hang();
    driver.advance(60_000);
    const attempt = driver.assign(jobId, 'w');
    expect(cleanUpOf(jobId)?.deadlineMs).toBe(driver.nowMs + 1_000);
    driver.record(attempt, aSleep('settle', 300));
    driver.finish('w', attempt, anEnd('failed', { suspendedOn: 'settle' }));
    driver.advance(300);
    driver.advance(60_000);
    driver.assign(jobId, 'w');
    expect(cleanUpOf(jobId)?.deadlineMs).toBe(driver.nowMs + 700);
  });

  it('a clean-up that never gets an attempt times out at its latest deadline', () => {
    const jobId = hang();
    driver.advance(MAX_CLEAN_UP_DELAY_MS + 999);
    expect(cleanUpOf(jobId)?.state).toBe('running');
    driver.advance(1);
    expect(cleanUpOf(jobId)?.state).toBe('timedOut');
  });
});
