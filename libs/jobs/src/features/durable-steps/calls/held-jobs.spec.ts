import type { CommandReply } from '../../../model/commands/replies.js';
import type { JobId, JobSpec } from '../../../model/records/jobs/job.js';
import { aScheduleSpec, aSpec } from '../../../testing/machine.spec-support.js';
import { aStep, aWorkflow } from '../../workflows/workflows.spec-support.js';
import { CONSUMER, ConsumerDriver, receive } from '../messages/consumers.spec-support.js';
import { causeOf, RetryDriver, step } from '../retry/journal-retry.spec-support.js';
import { aHandlerJob } from './calls.spec-support.js';

const scheduleId = 'nightly';
const PLAIN = aHandlerJob();
const CLEANS_UP = aHandlerJob({ cleanUpTimeoutMs: 1_000 });
const WORKFLOW = aSpec(aWorkflow(aStep('order', {}, { job: PLAIN })));

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
});

afterEach(() => driver.restarted().checkInvariants());

function triggerRun(job: JobSpec): JobId {
  driver.command({ type: 'setSchedule', scheduleId, spec: aScheduleSpec({ job }), paused: false });
  const events = driver.eventsOf(() => driver.command({ type: 'triggerSchedule', scheduleId }));
  return events.find((event) => event.type === 'jobSubmitted')?.jobId ?? '';
}

function call(caller: JobId, spec: JobSpec): JobId {
  return driver.callAndWait(driver.assign(caller, 'w'), [spec])[0] ?? '';
}

/** Makes `caller` call a job that fails after a step, and then fails the caller. Returns the called job. */
function failCall(caller: JobId, spec: JobSpec): JobId {
  const called = call(caller, spec);
  driver.attempt(called, 'failed', step('book'));
  driver.attempt(caller, 'failed');
  return called;
}

/** Retries the run while a regular run has the turn, and returns a function that ends the regular run. */
function retryBehindRegularRun(run: JobId): () => void {
  const regular = triggerRun(PLAIN);
  driver.retryWith(run);
  return () => driver.attempt(regular, 'succeeded');
}

function delay(jobId: JobId, delayMs: number): CommandReply {
  const unchanged = { ifRevision: undefined, priority: undefined, queue: undefined };
  return driver.command({ type: 'changeJob', jobId, ...unchanged, delayMs });
}

function statuses(...jobIds: JobId[]): string[] {
  return jobIds.map((jobId) => driver.job(jobId).waitReason ?? driver.job(jobId).state);
}

it('the called jobs of a retried run wait for its turn, at every depth', () => {
  const run = triggerRun(PLAIN);
  const called = call(run, PLAIN);
  const inner = failCall(called, PLAIN);
  driver.attempt(run, 'failed');

  const endRegularRun = retryBehindRegularRun(run);
  expect(statuses(run, called, inner)).toEqual(['overlap', 'caller', 'caller']);
  expect(driver.restarted().stateHash()).toBe(driver.machine.stateHash());
  endRegularRun();
  expect(statuses(run, called, inner)).toEqual(['ready', 'ready', 'ready']);
});

it('the called jobs of a retried run resume at once if the turn is free', () => {
  const run = triggerRun(PLAIN);
  const called = failCall(run, PLAIN);
  driver.retryWith(run);
  expect(statuses(run, called)).toEqual(['ready', 'ready']);
});

it('a job that a step has called waits until its retried workflow starts that step', () => {
  const run = triggerRun(WORKFLOW);
  const called = failCall(driver.child(run, 0), PLAIN);
  const endRegularRun = retryBehindRegularRun(run);
  expect(statuses(run, called)).toEqual(['overlap', 'caller']);
  endRegularRun();
  expect(statuses(driver.child(run, 0), called)).toEqual(['ready', 'ready']);
});

it("the called jobs of a retried consumer wait while another job holds the consumer's key", () => {
  const consumers = new ConsumerDriver();
  driver = consumers;
  const failed = consumers.sendTo(CONSUMER, '1');
  const attempt = driver.assign(failed, 'w');
  driver.record(attempt, receive('next'));
  const [called = ''] = driver.callAndWait(attempt, [PLAIN]);
  driver.attempt(called, 'failed');
  driver.attempt(failed, 'failed');
  const successor = consumers.sendTo(CONSUMER, '2');
  driver.runUntil(successor, { kind: 'sleep', name: 'gather', sleepMs: 100 });

  driver.retryWith(failed);
  expect(statuses(failed, called)).toEqual(['uniqueKey', 'caller']);
  driver.cancel(successor);
  expect(statuses(failed, called)).toEqual(['ready', 'ready']);
});

it('a held job starts at once if a user retries it', () => {
  const run = triggerRun(PLAIN);
  const called = failCall(run, PLAIN);
  retryBehindRegularRun(run);
  driver.retryWith(called);
  expect(statuses(run, called)).toEqual(['overlap', 'ready']);
});

it('a held job keeps a delay that it is given', () => {
  const run = triggerRun(PLAIN);
  const called = failCall(run, PLAIN);
  const endRegularRun = retryBehindRegularRun(run);
  delay(called, 60_000);
  endRegularRun();
  expect(statuses(run, called)).toEqual(['ready', 'delay']);
  driver.advance(60_000);
  expect(statuses(called)).toEqual(['ready']);
});

it('a held job waits for the delay of its caller too', () => {
  const run = triggerRun(PLAIN);
  const called = failCall(run, PLAIN);
  const endRegularRun = retryBehindRegularRun(run);
  delay(run, 60_000);
  endRegularRun();
  expect(statuses(run, called)).toEqual(['delay', 'caller']);
  driver.advance(60_000);
  expect(statuses(run, called)).toEqual(['ready', 'ready']);
});

describe('when a run that waits for its turn is cancelled', () => {
  it('a held job with nothing to undo ends at once', () => {
    const run = triggerRun(PLAIN);
    const called = failCall(run, PLAIN);
    retryBehindRegularRun(run);
    driver.cancel(run);
    expect(statuses(run, called)).toEqual(['cancelled', 'cancelled']);
  });

  it("a held job cleans up in the run's turn, before the run does", () => {
    const run = triggerRun(CLEANS_UP);
    const called = failCall(run, CLEANS_UP);
    const endRegularRun = retryBehindRegularRun(run);
    driver.cancel(run);
    driver.advance(3_600_000);
    expect(statuses(run, called)).toEqual(['overlap', 'caller']);

    endRegularRun();
    expect(statuses(run, called)).toEqual(['call', 'ready']);
    driver.attempt(called, 'failed');
    expect(statuses(run, called)).toEqual(['ready', 'cancelled']);
  });

  it("the run's delay doesn't hold up the clean-ups, and a new one is refused", () => {
    const run = triggerRun(CLEANS_UP);
    const called = failCall(run, CLEANS_UP);
    const endRegularRun = retryBehindRegularRun(run);
    delay(run, 60_000);
    driver.cancel(run);
    expect(causeOf(delay(run, 60_000))).toBe('jobAwaitsCall');
    endRegularRun();
    expect(statuses(run, called)).toEqual(['call', 'ready']);
  });

  it.each([
    ['handler', PLAIN, []],
    ['workflow', WORKFLOW, [0]],
  ])('a held job cleans up at once if its %s ends with the cancellation', (_kind, spec, path) => {
    const run = triggerRun(spec);
    const called = failCall(driver.child(run, ...path), CLEANS_UP);
    retryBehindRegularRun(run);
    driver.cancel(run);
    expect(statuses(run, called)).toEqual(['cancelled', 'ready']);
    expect(driver.job(called).journal?.cleanUp?.state).toBe('running');
  });
});
