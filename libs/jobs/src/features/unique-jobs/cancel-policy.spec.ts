import type { JobSpec } from '../../model/records/jobs/job.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import { anEnd, aSpec, refused } from '../../testing/machine.spec-support.js';
import { aHandlerJob } from '../durable-steps/calls/calls.spec-support.js';
import { aSleep } from '../durable-steps/journals.spec-support.js';
import { CONSUMER, ConsumerDriver, receive } from '../durable-steps/messages/consumers.spec-support.js';
import { aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';

const KEYED = aHandlerJob({ uniqueKey: 'account' });
const NEWEST: JobSpec = { ...KEYED, onDuplicate: 'cancel' };
const BLOCKED = { state: 'waiting', waitReason: 'uniqueKey' };

let driver: ConsumerDriver;
beforeEach(() => {
  driver = new ConsumerDriver();
});

const submit = (specs: readonly JobSpec[], idempotencyKey = '') =>
  driver.command({ type: 'submitJobs', specs, idempotencyKey });
const protectedAs = (cause: 'reserved' | 'consumer', jobId?: string) =>
  refused({ code: 'keyNotCancellable', queue: 'default', cause, ...(jobId && { jobId }) });

function startSleeping(spec: JobSpec): string {
  const jobId = driver.submitOne(spec);
  driver.runUntil(jobId, aSleep('nap', 60_000));
  return jobId;
}

describe('a submission with the policy cancel', () => {
  it('asks the running job to stop, and starts after that job has ended', () => {
    const old = driver.assign(driver.submitOne(KEYED), 'w');
    const next = driver.submitOne(NEWEST);
    expect(driver.job(old.jobId).cancelRequested).toBe(true);
    expect(driver.job(old.jobId).cancelReason).toContain(next);
    expect(driver.job(next)).toMatchObject(BLOCKED);
    driver.finish('w', old, anEnd('cancelled'));
    expect([driver.job(old.jobId).state, driver.job(next).state]).toEqual(['cancelled', 'ready']);
  });

  it('ends a started job without an attempt at once, and is ready in the same entry', () => {
    const old = startSleeping(KEYED);
    const next = driver.submitOne(NEWEST);
    expect([driver.job(old).state, driver.job(next).state]).toEqual(['cancelled', 'ready']);
  });

  it('replaces the pending job, and cancels the started one', () => {
    const old = startSleeping(KEYED);
    const pending = driver.submitOne(KEYED);
    expect(submit([{ ...NEWEST, priority: 5 }])).toMatchObject({ jobIds: [pending], duplicates: [0] });
    expect(driver.job(pending)).toMatchObject({ state: 'ready', spec: { priority: 5 } });
    expect(driver.job(old).state).toBe('cancelled');
  });

  it('waits for the clean-up of the started job, which further submissions leave alone', () => {
    const old = startSleeping({ ...KEYED, cleanUpTimeoutMs: 1_000 });
    const next = driver.submitOne(NEWEST);
    const cleaningUp = driver.job(old);
    expect(driver.submitOne(NEWEST)).toBe(next);
    expect(driver.job(old)).toEqual(cleaningUp);
    expect(driver.job(next)).toMatchObject(BLOCKED);
    driver.attempt(old, 'succeeded', { kind: 'caught', name: 'nap' });
    expect(driver.job(old)).toMatchObject({ state: 'cancelled', journal: { cleanUp: { state: 'finished' } } });
    expect(driver.job(next).state).toBe('ready');
  });

  it('cancels at once, even if its own job has a delay', () => {
    const old = startSleeping(KEYED);
    const next = driver.submitOne({ ...NEWEST, delayMs: 5_000 });
    expect([driver.job(old).state, driver.job(next).waitReason]).toEqual(['cancelled', 'delay']);
  });

  it('leaves the assignment in flight valid, so that a job that is often replaced still starts', () => {
    const jobId = driver.submitOne(NEWEST);
    const assignments = [driver.proposal(jobId, 'w')];
    driver.submitOne({ ...NEWEST, labels: { commit: '2' } });
    expect(driver.command({ type: 'assignJobs', assignments })).toMatchObject({ refusals: [undefined] });
  });

  it('cancels a running workflow, but never a workflow of its own submission', () => {
    const workflows = new WorkflowDriver();
    const spec = aSpec({ ...aWorkflow(aStep('a')), uniqueKey: 'k', onDuplicate: 'cancel' });
    const [old = ''] = workflows.submit(spec, spec);
    expect(workflows.job(old)).toMatchObject({ state: 'running', cancelRequested: false });
    const next = workflows.submitOne(spec);
    expect([workflows.job(old).state, workflows.job(next).state]).toEqual(['cancelled', 'running']);
  });

  it('cancels nothing in another queue, and no job that allows duplicates', () => {
    const others = [startSleeping({ ...KEYED, queue: 'other' }), startSleeping({ ...KEYED, onDuplicate: 'allow' })];
    driver.submitOne(NEWEST);
    expect(others.map((jobId) => driver.job(jobId).cancelRequested)).toEqual([false, false]);
  });

  it('cancels nothing when its idempotency key is repeated', () => {
    submit([NEWEST], 'push-1');
    const started = driver.machine.uniqueKeyHolder(NEWEST) as string;
    driver.assign(started, 'w');
    expect(submit([NEWEST], 'push-1')).toMatchObject({ jobIds: [started], replayed: true });
    expect(driver.job(started).cancelRequested).toBe(false);
  });

  it('cancels nothing if the queue has no room for its job', () => {
    const old = startSleeping(KEYED);
    const settings = { ...NO_QUEUE_SETTINGS, maxUnfinished: 1 };
    driver.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
    expect(submit([NEWEST])).toMatchObject({ refusal: { code: 'queueCapReached' } });
    expect(driver.job(old).cancelRequested).toBe(false);
  });
});

describe('the policy cancel is refused', () => {
  it('for a reserved key, also after its job has ended', () => {
    const order = startSleeping({ ...KEYED, uniqueForMs: 60_000 });
    expect(submit([NEWEST])).toEqual(protectedAs('reserved', order));
    driver.cancel(order);
    expect(submit([NEWEST])).toEqual(protectedAs('reserved', order));
  });

  it('for the key of a declared consumer, whether that has started or not', () => {
    const consumer = driver.submitOne({ ...KEYED, consumer: true });
    expect(submit([NEWEST])).toEqual(protectedAs('consumer', consumer));
    driver.assign(consumer, 'w');
    expect(submit([NEWEST])).toEqual(protectedAs('consumer', consumer));
  });

  it('while the started job has unread messages for its key, but not for those that were sent to its id', () => {
    const jobId = driver.sendTo(CONSUMER, '1');
    const attempt = driver.assign(jobId, 'w');
    expect(submit([NEWEST])).toEqual(protectedAs('consumer', jobId));
    driver.record(attempt, receive('first'));
    driver.sendTo(jobId, '2');
    driver.submitOne(NEWEST);
    expect(driver.job(jobId).cancelRequested).toBe(true);
  });

  it('while a retried consumer takes turns with another job of its key', () => {
    const failed = driver.sendTo(CONSUMER, '1');
    driver.attempt(failed, 'failed', receive('first'));
    startSleeping(KEYED);
    driver.retry(failed);
    expect(submit([NEWEST])).toEqual(protectedAs('consumer', failed));
  });

  it('if another job of the submission would reserve the key, or is its consumer', () => {
    expect(submit([{ ...KEYED, uniqueForMs: 60_000 }, NEWEST])).toEqual(protectedAs('reserved'));
    expect(submit([NEWEST, { ...KEYED, consumer: true }])).toEqual(protectedAs('consumer'));
  });

  it('below feature level 17', () => {
    const reply = new WorkflowDriver({}, 16).command({ type: 'submitJobs', specs: [NEWEST], idempotencyKey: '' });
    expect(reply).toEqual(refused({ code: 'featureLevelTooLow', needed: 17, level: 16 }));
  });
});
