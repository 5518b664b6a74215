import { RETRY_ADVICE_LEVEL } from '../model/records/feature-levels.js';
import { anEnd, reported } from '../testing/machine.spec-support.js';
import { anArray, aStep, aWorkflow, WorkflowDriver } from '../features/workflows/workflows.spec-support.js';
import type { JobSpec, RetryAdvice, RetryPolicy } from '../model/records/jobs/job.js';

const TWO_TRIES: RetryPolicy = {
  maxAttempts: 2,
  backoff: 'fixed',
  initialMs: 100,
  maxMs: 100,
  jitterPercent: 0,
  notRetriedExitCodes: [],
  notRetriedErrors: [],
};
const FAILURE = anEnd('failed', { errorType: 'Busy', message: 'try later' });
const NO_ADVICE: RetryAdvice = { isFinal: false, isRequested: false, delayMs: undefined, defaultPolicy: undefined };
const IN_FIVE_SECONDS = { isRequested: true, delayMs: 5_000, defaultPolicy: { ...TWO_TRIES, maxAttempts: 3 } };

let driver: WorkflowDriver;
beforeEach(() => {
  driver = new WorkflowDriver();
});

function fail(jobId: string, advice: Partial<RetryAdvice>) {
  const report = { startedAtMs: driver.nowMs, end: FAILURE, retryAdvice: { ...NO_ADVICE, ...advice } };
  return driver.report('w1', driver.assign(jobId, 'w1'), report);
}

describe('a requested retry', () => {
  it("waits for exactly its delay, even past the policy's maximum and the job's deadline for starting", () => {
    const jobId = driver.submitOne({ retry: TWO_TRIES, scheduleToStartTimeoutMs: 1_000 });
    fail(jobId, IN_FIVE_SECONDS);
    driver.pass(4_999);
    expect(driver.job(jobId)).toMatchObject({ waitReason: 'backOff', failedAttempts: 1 });
    driver.pass(1);
    expect(driver.job(jobId).state).toBe('ready');
  });

  it("fails the job with its error when the job's own policy has no try left", () => {
    const jobId = driver.submitOne({ retry: TWO_TRIES });
    fail(jobId, { ...IN_FIVE_SECONDS, delayMs: 0 });
    fail(jobId, IN_FIVE_SECONDS);
    expect(driver.job(jobId)).toMatchObject({ state: 'failed', attempts: [{ end: FAILURE }, { end: FAILURE }] });
  });

  it('takes precedence over notRetriedErrors, which a default policy alone does not', () => {
    const retry = { ...TWO_TRIES, notRetriedErrors: ['Busy'] };
    const requested = driver.submitOne({ retry });
    const unrequested = driver.submitOne({ retry });
    fail(requested, { isRequested: true });
    fail(unrequested, { defaultPolicy: TWO_TRIES });
    expect([driver.job(requested).state, driver.job(unrequested).state]).toEqual(['waiting', 'failed']);
  });

  it('fails an atMostOnce job', () => {
    const jobId = driver.submitOne({ mode: 'atMostOnce' });
    fail(jobId, IN_FIVE_SECONDS);
    expect(driver.job(jobId).state).toBe('failed');
  });

  it('applies once if it is reported twice', () => {
    const jobId = driver.submitOne();
    fail(jobId, IN_FIVE_SECONDS);
    const report = { end: FAILURE, retryAdvice: { ...NO_ADVICE, ...IN_FIVE_SECONDS } };
    expect(driver.report('w1', driver.attemptOf(jobId), report)).toEqual(reported('duplicate'));
  });

  it('keeps the unique key of its job', () => {
    const first = driver.submitOne({ uniqueKey: 'scan' });
    fail(first, IN_FIVE_SECONDS);
    expect(driver.job(driver.submitOne({ uniqueKey: 'scan' })).waitReason).toBe('uniqueKey');
  });

  it.each<[string, Partial<JobSpec>]>([
    ['a step', aWorkflow(aStep('a'), aStep('b'))],
    ['an array task', anArray(2)],
  ])('holds back %s without failing its parent', (_, spec) => {
    const parent = driver.submitOne(spec);
    fail(driver.part(parent, 0), IN_FIVE_SECONDS);
    driver.run(parent, 1);
    driver.pass(5_000);
    driver.run(parent, 0);
    expect(driver.job(parent).state).toBe('succeeded');
  });
});

it("a job without a retry policy follows the worker's default policy", () => {
  const jobId = driver.submitOne();
  fail(jobId, { defaultPolicy: TWO_TRIES });
  expect(driver.job(jobId)).toMatchObject({ state: 'waiting', waitsUntilMs: driver.nowMs + 100 });
  driver.pass(100);
  fail(jobId, { defaultPolicy: TWO_TRIES });
  expect(driver.job(jobId)).toMatchObject({ state: 'failed', failedAttempts: 2 });
});

it('an ordinary failure after a requested retry ends a job without a policy, and is counted', () => {
  const jobId = driver.submitOne();
  fail(jobId, { ...IN_FIVE_SECONDS, delayMs: 0 });
  driver.finish('w1', driver.assign(jobId, 'w1'), FAILURE);
  expect(driver.job(jobId)).toMatchObject({ state: 'failed', failedAttempts: 2 });
});

it('a final failure fails a job that has tries left', () => {
  const jobId = driver.submitOne({ retry: TWO_TRIES });
  fail(jobId, { isFinal: true });
  expect(driver.job(jobId)).toMatchObject({ state: 'failed', failedAttempts: 1 });
});

it('advice on a retry is refused below its feature level', () => {
  driver = new WorkflowDriver({}, RETRY_ADVICE_LEVEL - 1);
  expect(fail(driver.submitOne(), IN_FIVE_SECONDS).type).toBe('refused');
});
