import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { anEnd, aSpec, aWorker, Driver, refused } from '../../testing/machine.spec-support.js';

const HOUR_MS = 3_600_000;
const PLAIN = { uniqueKey: 'order:7' } as const;
const ORDER = { ...PLAIN, uniqueForMs: HOUR_MS } as const;

let driver: Driver;
beforeEach(() => {
  // This leaves room for three reservations.
  driver = new Driver({ maxUserKeys: 6 });
  driver.raiseLevel();
  driver.open(aWorker('w1'));
});

function submit(...specs: readonly Partial<JobSpec>[]) {
  return driver.command({ type: 'submitJobs', specs: specs.map((spec) => aSpec(spec)), idempotencyKey: '' });
}

function run(jobId: JobId, outcome: 'succeeded' | 'failed' | 'cancelled' = 'succeeded'): JobId {
  const attempt = driver.assign(jobId, 'w1');
  if (outcome === 'cancelled') driver.command({ type: 'cancelJob', jobId, reason: '' });
  driver.finish('w1', attempt, anEnd(outcome));
  return jobId;
}

function remove(jobId: JobId): void {
  const { revision } = driver.job(jobId);
  driver.command({ type: 'deleteJob', jobId, revision, queues: [], childCount: 0, ancestorIds: [], related: [] });
}

it.each(['succeeded', 'failed', 'cancelled'] as const)('a key stays reserved after its job has %s', (outcome) => {
  const order = driver.submitOne(ORDER);
  driver.nowMs += 5 * HOUR_MS;
  run(order, outcome);
  driver.nowMs += HOUR_MS - 1_000;
  expect(submit(ORDER, PLAIN, { ...PLAIN, onDuplicate: 'replace' })).toMatchObject({ jobIds: [order, order, order] });
  driver.nowMs += 1_000;
  expect(driver.submitOne(ORDER)).not.toBe(order);
});

it('a replacement keeps the reservation, and changes only a job that has never started', () => {
  const order = driver.submitOne(ORDER);
  submit({ ...PLAIN, onDuplicate: 'replace', priority: 1 });
  driver.assign(order, 'w1');
  expect(driver.submitOne({ ...ORDER, onDuplicate: 'replace', priority: 2 })).toBe(order);
  expect(driver.job(order).spec).toMatchObject({ priority: 1, uniqueForMs: HOUR_MS });
});

it('a submission reserves the key for a running job that was submitted without uniqueForMs', () => {
  const earlier = driver.submitOne(PLAIN);
  const attempt = driver.assign(earlier, 'w1');
  expect(driver.submitOne(ORDER)).toBe(earlier);
  driver.finish('w1', attempt);
  expect(driver.submitOne(ORDER)).toBe(earlier);
});

it.each([HOUR_MS / 2, 2 * HOUR_MS])('a retry after %d ms reserves the key until after the next end', (waitMs) => {
  const order = run(driver.submitOne(ORDER), 'failed');
  driver.nowMs += waitMs;
  driver.retry(order);
  driver.nowMs += 2 * HOUR_MS;
  run(order);
  expect(driver.submitOne(ORDER)).toBe(order);
});

it('an earlier job is neither retried nor redriven while its key is reserved for a later one', () => {
  const earlier = run(driver.submitOne(PLAIN), 'failed');
  const order = run(driver.submitOne(ORDER));
  expect(driver.retry(earlier)).toEqual(refused({ code: 'uniqueKeyReserved', jobId: order, queue: 'default' }));
  const redrive = driver.command({ type: 'redriveQueue', queue: 'default', limit: 10 });
  expect(redrive).toMatchObject({ redriven: 0, duplicates: 1 });
});

it('a job that has moved has its key in both queues, until it is deleted', () => {
  const jobId = driver.submitOne(ORDER);
  driver.command({ type: 'changeJob', jobId, queue: 'other', priority: undefined, ifRevision: undefined });
  expect(driver.submitOne({ ...ORDER, onDuplicate: 'replace' })).toBe(jobId);
  expect(driver.job(jobId).spec.queue).toBe('other');
  driver.command({ type: 'cancelJob', jobId, reason: '' });
  expect(submit(ORDER, { ...ORDER, queue: 'other' })).toMatchObject({ jobIds: [jobId, jobId] });
  remove(jobId);
  expect(driver.submit(aSpec(ORDER), aSpec({ ...ORDER, queue: 'other' }))).not.toContain(jobId);
});

it('a full pool refuses new keys until one expires, and still answers duplicates', () => {
  const first = run(driver.submitOne(ORDER));
  submit({ ...ORDER, queue: 'b' }, { ...ORDER, queue: 'c' }, { ...ORDER, queue: 'c' });
  expect(submit({ ...ORDER, uniqueKey: 'd' })).toEqual(refused({ code: 'uniqueKeysFull', limit: 3 }));
  expect(driver.submitOne(ORDER)).toBe(first);
  expect(submit({ uniqueKey: 'e' })).toMatchObject({ type: 'jobsSubmitted' });
  driver.nowMs += HOUR_MS;
  expect(submit({ ...ORDER, uniqueKey: 'd' })).toMatchObject({ type: 'jobsSubmitted' });
});

it('uniqueForMs is refused below feature level 16', () => {
  driver = new Driver();
  driver.raiseLevel(15);
  expect(submit(ORDER)).toEqual(refused({ code: 'featureLevelTooLow', needed: 16, level: 15 }));
});
