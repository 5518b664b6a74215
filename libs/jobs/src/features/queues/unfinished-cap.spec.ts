import type { SubmitJobs } from '../../model/commands/commands.js';
import { aScheduleSpec, aSpec, anEnd, refused } from '../../testing/machine.spec-support.js';
import { SpecsHasher } from '../../model/records/jobs/specs-hash.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { anArray, aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import type { QueueSettings } from '../../model/records/queues/queue.js';

const ACCEPTED = { type: 'jobsSubmitted' };
const AT_CAP = { refusal: { code: 'queueCapReached', queue: 'default' } };

let driver: WorkflowDriver;

beforeEach(() => {
  driver = new WorkflowDriver();
});

function setQueue(changes: Partial<QueueSettings>): void {
  const settings = { ...NO_QUEUE_SETTINGS, ...changes };
  driver.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
}

const jobs = (count: number) => Array.from({ length: count }, () => aSpec());
const submit = (specs: readonly JobSpec[], idempotencyKey = '') =>
  driver.command({ type: 'submitJobs', specs, idempotencyKey });
const unfinished = () => driver.machine.queue('default')?.unfinished;
const readyIds = () =>
  [...driver.machine.readyClasses()].flatMap((ready) => [...ready.jobs()].map(({ jobId }) => jobId));

/** Uploads all jobs but one, and returns the command that completes the submission. */
function stage(count: number, stagingId: string): SubmitJobs {
  driver.command({ type: 'stageJobs', stagingId, specs: jobs(count - 1) });
  const hasher = new SpecsHasher();
  for (const spec of jobs(count)) hasher.add(spec);
  const staged = { stagingId, jobCount: count - 1, ...hasher.finish() };
  return { type: 'submitJobs', specs: jobs(1), idempotencyKey: '', staged };
}

function deadLetter(): string {
  const jobId = driver.submitOne();
  driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
  return jobId;
}

describe('a cap on unfinished jobs', () => {
  it('leaves other queues alone', () => {
    setQueue({ maxUnfinished: 1 });
    expect(submit([aSpec({ queue: 'other' }), aSpec({ queue: 'other' })])).toMatchObject(ACCEPTED);
  });

  it('counts waiting, ready and running jobs, until they finish', () => {
    driver.submit(aSpec(), aSpec({ delayMs: 60_000 }));
    setQueue({ maxUnfinished: 3 });
    const attempt = driver.assign(driver.submitOne(), 'w1');
    expect(submit(jobs(1))).toEqual(
      refused({ code: 'queueCapReached', queue: 'default', limit: 3, unfinished: 3, adding: 1, retryAfterMs: 1_000 }),
    );
    driver.finish('w1', attempt, anEnd('failed'));
    expect(submit(jobs(1))).toMatchObject(ACCEPTED);
  });

  it('refuses a batch as a whole, with its jobs for other queues', () => {
    setQueue({ maxUnfinished: 2 });
    driver.submitOne();
    expect(submit([aSpec({ queue: 'other' }), ...jobs(2)])).toMatchObject(AT_CAP);
    expect(readyIds()).toHaveLength(1);
  });

  it('says when a batch can never fit', () => {
    setQueue({ maxUnfinished: 2 });
    expect(submit(jobs(3))).toEqual(refused({ code: 'queueCapTooSmall', queue: 'default', limit: 2, adding: 3 }));
  });

  it('answers a repeated idempotency key, and does not remember a refused one', () => {
    setQueue({ maxUnfinished: 1 });
    const first = submit(jobs(1), 'first');
    expect(submit(jobs(1), 'first')).toEqual({ ...first, replayed: true });
    expect(submit(jobs(1), 'second')).toMatchObject(AT_CAP);
    setQueue({});
    expect(submit(jobs(1), 'second')).toMatchObject({ replayed: false });
  });

  it('accepts duplicates of a unique job, which add no job', () => {
    setQueue({ maxUnfinished: 1 });
    const unique = aSpec({ uniqueKey: 'a', onDuplicate: 'replace' });
    expect(submit([unique, unique])).toMatchObject(ACCEPTED);
    expect(submit([unique])).toMatchObject(ACCEPTED);
    expect(submit([aSpec({ uniqueKey: 'b' })])).toMatchObject(AT_CAP);
  });

  it('counts staged jobs from their acceptance on, and only once', () => {
    setQueue({ maxUnfinished: 5 });
    const first = stage(4, 'first');
    const second = stage(2, 'second');
    expect(driver.command(first)).toMatchObject(ACCEPTED);
    expect(unfinished()).toBe(1);
    expect(driver.command(second)).toMatchObject(AT_CAP);
    driver.command({ type: 'advanceTime' });
    expect(submit(jobs(1))).toMatchObject(ACCEPTED);
    expect(unfinished()).toBe(5);
  });

  it('asks for a longer wait if a rate limit or a pause keeps the queue full', () => {
    setQueue({ maxUnfinished: 3, rate: { tokens: 1, perMs: 10_000, burst: 1 } });
    submit(jobs(3));
    expect(submit(jobs(3))).toMatchObject({ refusal: { retryAfterMs: 20_000 } });
    driver.command({ type: 'pauseQueue', queue: 'default', paused: true, reason: '' });
    expect(submit(jobs(1))).toMatchObject({ refusal: { retryAfterMs: 60_000 } });
  });

  it.each([
    ['workflow', aWorkflow(aStep('a'), aStep('b'), aStep('c'))],
    ['array', anArray(3)],
  ])('lets an accepted %s run to its end, and counts its children', (_, spec) => {
    setQueue({ maxUnfinished: 1 });
    const parent = driver.submitOne(spec);
    expect(unfinished()).toBe(4);
    for (const jobId of readyIds()) driver.finish('w1', driver.assign(jobId, 'w1'));
    expect(driver.job(parent).state).toBe('succeeded');
  });

  it('refuses a workflow of another queue that has a step in the full queue', () => {
    setQueue({ maxUnfinished: 1 });
    driver.submitOne();
    expect(submit([aSpec({ queue: 'other', ...aWorkflow(aStep('a')) })])).toMatchObject(AT_CAP);
  });

  it('refuses manual retries, of dead letters and of jobs in the history', () => {
    const finished = [deadLetter(), driver.complete('w1')];
    setQueue({ maxUnfinished: 1 });
    driver.submitOne();
    for (const jobId of finished) expect(driver.retry(jobId)).toMatchObject(AT_CAP);
  });

  it('lets a redrive fill the queue, and refuses the next', () => {
    for (let count = 0; count < 3; count += 1) deadLetter();
    setQueue({ maxUnfinished: 2 });
    const redrive = () => driver.command({ type: 'redriveQueue', queue: 'default', limit: 10 });
    expect(redrive()).toMatchObject({ redriven: 2, more: true });
    expect(redrive()).toMatchObject(AT_CAP);
  });

  it('refuses to move a job or a step in, but changes a job that is already there', () => {
    setQueue({ maxUnfinished: 1 });
    const move = { type: 'changeJob', ifRevision: undefined, priority: 5, queue: 'default' } as const;
    expect(driver.command({ ...move, jobId: driver.submitOne() })).toMatchObject({ type: 'jobChanged' });
    expect(driver.command({ ...move, jobId: driver.submitOne({ queue: 'other' }) })).toMatchObject(AT_CAP);
    const step = aStep('a', {}, { job: aSpec({ queue: 'other' }) });
    const workflow = driver.submitOne({ queue: 'other', delayMs: 60_000, ...aWorkflow(step) });
    expect(driver.command({ ...move, jobId: workflow, part: 0 })).toMatchObject(AT_CAP);
  });

  it.each([
    ['allowAll', AT_CAP],
    ['cancelOther', { outcome: 'fired' }],
  ] as const)('refuses a trigger, unless its run replaces another: %s', (overlap, second) => {
    setQueue({ maxUnfinished: 1 });
    driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec({ overlap }), paused: false });
    const trigger = () => driver.command({ type: 'triggerSchedule', scheduleId: 's', overlap });
    expect(trigger()).toMatchObject({ outcome: 'fired' });
    expect(trigger()).toMatchObject(second);
    expect(unfinished()).toBe(1);
  });
});
