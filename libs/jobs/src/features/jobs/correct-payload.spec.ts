import type { ChangeJob, PayloadCorrection } from '../../model/commands/commands.js';
import { anEnd } from '../../testing/machine.spec-support.js';
import { auditEventOf } from '../access/audit-event.js';
import { aHandlerJob, base64, handlerJobs } from '../durable-steps/calls/calls.spec-support.js';
import { RetryDriver } from '../durable-steps/retry/journal-retry.spec-support.js';

const payload = base64('corrected');
const CHANGE = { type: 'changeJob', ifRevision: undefined, priority: undefined, queue: undefined } as const;

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
});

function correct(jobId: string, options: Partial<PayloadCorrection> = {}, others: Partial<ChangeJob> = {}) {
  return driver.command({ ...CHANGE, jobId, correction: { payload, ...options }, ...others });
}

function expectCorrected(jobId: string, state: string): void {
  expect(driver.restarted().job(jobId)).toMatchObject({ state, spec: { task: { payload } } });
}

it('a ready job gets a new payload together with a new delay', () => {
  const jobId = driver.submitOne(aHandlerJob());
  correct(jobId, {}, { delayMs: 1_000 });
  expectCorrected(jobId, 'waiting');
});

it.each(['failed', 'succeeded'] as const)(
  'a job that has %s stays finished, and its retry has the new payload',
  (state) => {
    const jobId = driver.submitOne(aHandlerJob());
    driver.attempt(jobId, state);
    const ended = driver.job(jobId);
    expect(correct(jobId, {}, { ended, priority: 1 })).toMatchObject({ refusal: { code: 'jobStateUnfit' } });
    expect(driver.job(jobId)).toEqual(ended);
    correct(jobId, {}, { ended });
    expectCorrected(jobId, state);
    driver.retry(jobId);
    expectCorrected(jobId, 'ready');
  },
);

it('only the active attempt can change the payload of a running job', () => {
  const attempt = driver.startCaller();
  const { jobId, fencingToken } = attempt;
  expect(correct(jobId)).toMatchObject({ refusal: { cause: 'running' } });
  correct(jobId, { fencingToken });
  driver.report('w', attempt, { end: anEnd('failed') });
  expectCorrected(jobId, 'failed');
  expect(correct(jobId, { fencingToken })).toMatchObject({ refusal: { cause: 'staleAttempt' } });
});

it.each([
  ['waits for a call', 'ready'],
  ['has failed', 'failed'],
])('a job with a journal that %s must start afresh, with new keys and without its called jobs', (_, state) => {
  const attempt = driver.startCaller();
  const { jobId, fencingToken } = attempt;
  const scope = driver.scopeOf(jobId);
  driver.call(attempt, handlerJobs(1));
  const called = driver.childrenOf(jobId);
  expect(correct(jobId, { fencingToken })).toMatchObject({ refusal: { cause: 'ownJournal' } });
  if (state === 'failed') driver.report('w', attempt, { end: anEnd('failed') });
  else driver.suspend(attempt);
  expect(correct(jobId)).toMatchObject({ refusal: { cause: 'journal' } });
  correct(jobId, { fresh: true });
  expectCorrected(jobId, state);
  expect(driver.job(jobId).journal?.entries).toEqual([]);
  expect(driver.scopeOf(jobId)).not.toBe(scope);
  expect(driver.statesOf(called)).toEqual(['cancelled']);
});

it('an array and its tasks have no payload to correct', () => {
  const array = driver.submitOne(aHandlerJob({ array: { size: 1, maxRunning: 0, maxFailed: 0 } }));
  expect(correct(array)).toMatchObject({ refusal: { cause: 'noHandler' } });
  expect(correct(driver.child(array, 0))).toMatchObject({ refusal: { cause: 'childJob' } });
});

it('a secret payload keeps its mark, and reaches neither the value store nor the audit log', () => {
  const task = { kind: 'handler', handler: 'work', payload: '', secretPayload: true } as const;
  const jobId = driver.submitOne(aHandlerJob({ task }));
  const payloadRef = { sha256: 'a'.repeat(64), sizeBytes: 1 };
  expect(correct(jobId, { payload: '', payloadRef })).toMatchObject({ refusal: { cause: 'secretPayload' } });
  correct(jobId);
  expect(driver.job(jobId).spec.task).toEqual({ ...task, payload });
  expect(auditEventOf({ ...CHANGE, jobId, correction: { payload } })?.detail).toBe('payload replaced');
});
