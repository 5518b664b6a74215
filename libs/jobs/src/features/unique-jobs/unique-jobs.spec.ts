import fc from 'fast-check';
import type { ChangeJob } from '../../model/commands/commands.js';
import { anEnd, aSpec, refused, START_MS } from '../../testing/machine.spec-support.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import { anArray, aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';

const KEEP = { uniqueKey: 'k' } as const;
const REPLACE = { uniqueKey: 'k', onDuplicate: 'replace' } as const;
const BLOCKED = { state: 'waiting', waitReason: 'uniqueKey' };
const RETRY = {
  maxAttempts: 3,
  backoff: 'fixed',
  initialMs: 1_000,
  maxMs: 1_000,
  jitterPercent: 0,
  notRetriedExitCodes: [],
  notRetriedErrors: [],
} as const;

let driver: WorkflowDriver;
beforeEach(() => {
  driver = new WorkflowDriver();
});

const submit = (specs: readonly Partial<JobSpec>[], idempotencyKey = '') =>
  driver.command({ type: 'submitJobs', specs: specs.map((spec) => aSpec(spec)), idempotencyKey });
const change = (jobId: JobId, changes: Partial<ChangeJob>) =>
  driver.command({
    type: 'changeJob',
    jobId,
    ifRevision: undefined,
    priority: undefined,
    queue: undefined,
    ...changes,
  });
const cancel = (jobId: JobId) => driver.command({ type: 'cancelJob', jobId, reason: '' });
const redrive = () => driver.command({ type: 'redriveQueue', queue: 'default', limit: 10 });
const takenBy = (jobId: JobId, queue = 'default') => refused({ code: 'uniqueKeyTaken', jobId, queue });

function failOnce(spec: Partial<JobSpec>): JobId {
  const jobId = driver.submitOne(spec);
  driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
  return jobId;
}

describe('a unique key', () => {
  it('is free again when its job has finished', () => {
    const first = driver.complete('w1', KEEP);
    expect(driver.complete('w1', KEEP)).not.toBe(first);
  });

  it('applies within one queue', () => {
    expect(submit([KEEP, { ...KEEP, queue: 'other' }])).not.toHaveProperty('duplicates');
  });

  it('is refused below feature level 11, and in a staged batch', () => {
    expect(driver.command({ type: 'stageJobs', stagingId: 's', specs: [aSpec(KEEP)] }).type).toBe('refused');
    driver = new WorkflowDriver({}, 10);
    expect(submit([KEEP])).toEqual(refused({ code: 'featureLevelTooLow', needed: 11, level: 10 }));
  });
});

describe('a duplicate', () => {
  it('is dropped, and answered with the job that will run', () => {
    const jobId = driver.submitOne(KEEP);
    const before = driver.job(jobId);
    expect(submit([{ ...KEEP, priority: 5 }])).toMatchObject({ jobIds: [jobId], duplicates: [0] });
    expect(driver.job(jobId)).toEqual(before);
  });

  it("replaces the pending job's spec and submitter", () => {
    const jobId = driver.submitOne({ ...KEEP, delayMs: 5_000 });
    const spec = aSpec({ ...REPLACE, priority: 5 });
    driver.apply(driver.envelope({ type: 'submitJobs', specs: [spec], idempotencyKey: '' }, { principal: 'bob' }));
    expect(driver.job(jobId)).toMatchObject({ spec, principal: 'bob', state: 'ready' });
  });

  it('is merged within one submission, where the last replacement wins', () => {
    const jobIds = driver.submit(aSpec(KEEP), aSpec({ ...REPLACE, priority: 1 }), aSpec({ priority: 2 }), aSpec(KEEP));
    expect(jobIds.map((jobId) => driver.job(jobId).spec.priority)).toEqual([1, 1, 2, 1]);
    expect(new Set(jobIds).size).toBe(2);
  });

  it('gets the same answer again under its idempotency key, even after the job has finished', () => {
    const jobId = driver.submitOne(KEEP);
    const answer = submit([{}, REPLACE, {}], 'once');
    expect(answer).toMatchObject({ duplicates: [1] });
    cancel(jobId);
    expect(submit([{}, REPLACE, {}], 'once')).toEqual({ ...answer, replayed: true });
  });

  it('counts towards the limit on idempotency keys', () => {
    driver = new WorkflowDriver({ maxUserKeys: 10 });
    const burst = Array.from({ length: 25 }, () => KEEP);
    for (const key of ['a', 'b', 'c']) submit(burst, key);
    expect(['a', 'b', 'c'].filter((key) => driver.machine.knowsKey(key))).toEqual(['a']);
  });

  it('is accepted by a full cluster', () => {
    driver = new WorkflowDriver({ maxUnfinishedJobs: 1 });
    expect(submit([KEEP, KEEP])).toMatchObject({ duplicates: [1] });
    expect(submit([REPLACE])).toMatchObject({ duplicates: [0] });
  });

  it('is accepted by a full queue, unlike a job that would follow a started one', () => {
    const settings = { ...NO_QUEUE_SETTINGS, maxUnfinished: 1 };
    driver.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
    expect(submit([KEEP, KEEP])).toMatchObject({ duplicates: [1] });
    driver.assign(driver.submitOne(REPLACE), 'w1');
    expect(submit([KEEP])).toMatchObject({ refusal: { code: 'queueCapReached' } });
  });

  it('replaces nothing if its submission is refused', () => {
    driver = new WorkflowDriver({ maxUnfinishedJobs: 1 });
    const jobId = driver.submitOne(KEEP);
    expect(submit([REPLACE, {}]).type).toBe('refused');
    expect(driver.job(jobId).spec).toEqual(aSpec(KEEP));
  });

  it.each([
    [{ labels: { version: '2' } }, undefined],
    [{ workerLabels: { zone: 'b' } }, 'workerUnfit'],
    [{ delayMs: 1_000 }, 'jobChanged'],
  ])('voids an assignment in flight only if that no longer suits the job: %j', (changes, refusal) => {
    const planned = driver.proposal(driver.submitOne(REPLACE), 'w1');
    submit([{ ...REPLACE, ...changes }]);
    const reply = driver.command({ type: 'assignJobs', assignments: [planned] });
    expect(reply).toEqual({ type: 'jobsAssigned', refusals: [refusal] });
  });
});

describe('a debounce', () => {
  it('starts its delay again with each submission, until the longest delay is over', () => {
    const debounced = { ...REPLACE, delayMs: 1_000, maxDelayMs: 2_000 };
    const starts: unknown[] = [];
    for (let round = 0; round < 4; round += 1) {
      const { waitsUntilMs, state } = driver.job(driver.submitOne(debounced));
      starts.push(waitsUntilMs === undefined ? state : waitsUntilMs - START_MS);
      driver.pass(700);
    }
    expect(starts).toEqual([1_000, 1_700, 2_000, 'ready']);
  });

  it('counts the timeout for starting from the last submission', () => {
    const spec = { ...REPLACE, scheduleToStartTimeoutMs: 1_000 };
    const jobId = driver.submitOne(spec);
    driver.pass(900);
    submit([spec]);
    driver.pass(999);
    expect(driver.job(jobId).state).toBe('ready');
    driver.pass(1);
    expect(driver.job(jobId).state).toBe('expired');
  });
});

describe('a submission after the first assignment', () => {
  it.each(['failed', 'lost'] as const)('runs after the started job, even if an attempt has %s', (outcome) => {
    const first = driver.submitOne({ ...KEEP, retry: RETRY });
    const attempt = driver.assign(first, 'w1');
    const second = driver.submitOne(REPLACE);
    driver.finish('w1', attempt, anEnd(outcome));
    expect(driver.submitOne(REPLACE)).toBe(second);
    driver.pass(1_000);
    expect(driver.job(second)).toMatchObject(BLOCKED);
    driver.finish('w1', driver.assign(first, 'w1'));
    expect(driver.job(second).state).toBe('ready');
  });

  it('waits for both its delay and the started job', () => {
    const first = driver.submitOne(KEEP);
    const attempt = driver.assign(first, 'w1');
    const second = driver.submitOne({ ...KEEP, delayMs: 100 });
    driver.pass(100);
    expect(driver.job(second)).toMatchObject(BLOCKED);
    expect(driver.retry(second)).toEqual(takenBy(first));
    change(second, { delayMs: 100 });
    driver.finish('w1', attempt);
    expect(driver.job(second).waitReason).toBe('delay');
  });

  it.each([anArray(1), aWorkflow(aStep('only'))])('waits for a whole array or workflow (%#)', (parent) => {
    const spec = aSpec({ ...REPLACE, ...parent });
    const [first = '', same] = driver.submit(spec, spec);
    expect(same).toBe(first);
    const second = driver.submitOne(KEEP);
    expect(driver.submitOne(spec)).toBe(second);
    expect(driver.job(second)).toMatchObject(BLOCKED);
    driver.run(first, 0);
    expect(driver.states(second)).toBe('running: ready');
  });
});

describe('a job that enters a queue again', () => {
  it('is retried only while its key is free', () => {
    const succeeded = driver.complete('w1', KEEP);
    const failed = failOnce(KEEP);
    const pending = driver.submitOne(KEEP);
    expect(driver.retry(succeeded)).toEqual(takenBy(pending));
    expect(driver.retry(failed)).toEqual(takenBy(pending));
    cancel(pending);
    driver.retry(succeeded);
    expect(driver.job(driver.submitOne(KEEP))).toMatchObject(BLOCKED);
  });

  it('is redriven once for each free key', () => {
    failOnce(KEEP);
    failOnce(KEEP);
    expect(redrive()).toMatchObject({ redriven: 1, duplicates: 1, more: false });
    expect(redrive()).toMatchObject({ redriven: 0, duplicates: 1 });
  });

  it.each(['started', 'pending'] as const)('moves only to a queue where its key is free: the %s job', (moved) => {
    const jobs = { started: failOnce({ ...KEEP, retry: RETRY }), pending: driver.submitOne(KEEP) };
    const holder = driver.submitOne({ ...KEEP, queue: 'taken' });
    expect(change(jobs[moved], { queue: 'taken' })).toEqual(takenBy(holder, 'taken'));
    change(jobs[moved], { queue: 'free' });
    expect(driver.job(jobs.pending).state).toBe('ready');
  });
});

describe('any sequence of commands', () => {
  const variants = [
    {},
    { delayMs: 700 },
    { retry: RETRY },
    { priority: 3 },
    { limitKey: 'customer' },
    { scheduleToStartTimeoutMs: 900 },
    anArray(1),
  ];
  const anySpec = fc
    .tuple(fc.constantFrom<Partial<JobSpec>>(KEEP, REPLACE), fc.constantFrom<Partial<JobSpec>>(...variants))
    .map(([key, variant]) => aSpec({ ...key, ...variant }));
  const run = (outcome: 'succeeded' | 'failed' | 'lost') => (jobId: JobId) => {
    const { state } = driver.job(jobId);
    if (state === 'ready') driver.assign(jobId, 'w1');
    else if (state === 'assigned') driver.finish('w1', driver.attemptOf(jobId), anEnd(outcome));
  };
  const anyAction = fc.constantFrom<(jobId: JobId) => unknown>(
    run('succeeded'),
    run('failed'),
    run('lost'),
    cancel,
    redrive,
    () => driver.pass(500),
    (jobId) => driver.retry(jobId),
    (jobId) => change(jobId, { queue: driver.job(jobId).spec.queue === 'other' ? 'default' : 'other' }),
    (jobId) => change(jobId, { delayMs: 0 }),
  );
  const anyStep = fc.tuple(fc.array(anySpec, { maxLength: 2 }), anyAction, fc.integer({ min: 1, max: 3 }));

  it('keeps the invariants, and leads to the same state when replayed', () => {
    const property = fc.property(fc.array(anyStep, { minLength: 20, maxLength: 30 }), (steps) => {
      driver = new WorkflowDriver();
      const settings = { ...NO_QUEUE_SETTINGS, fair: true, maxRunningPerKey: 1 } as const;
      driver.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
      const jobIds = new Set<JobId>();
      for (const [specs, act, age] of steps) {
        for (const jobId of driver.submit(...specs)) jobIds.add(jobId);
        const target = [...jobIds].at(-age);
        if (target !== undefined) act(target);
      }
      expect(driver.replayed().stateHash()).toBe(driver.machine.stateHash());
    });
    fc.assert(property, { numRuns: 10 });
  });
});

describe('the reply to a duplicate at feature level 18', () => {
  beforeEach(() => {
    driver = new WorkflowDriver({}, 18);
  });

  const call = (handler: string) => ({ ...KEEP, task: { kind: 'handler', handler, payload: '' } }) as const;
  const conflict = { uniqueKey: 'k', handler: 'bill', pendingHandler: 'mail', replaced: false };

  it('names both handlers if they differ, whether the duplicate is dropped or replaces the job', () => {
    submit([call('mail')]);
    expect(submit([call('mail')])).not.toHaveProperty('handlerConflict');
    expect(submit([call('bill')])).toMatchObject({ handlerConflict: conflict });
    expect(submit([{ ...call('bill'), ...REPLACE }])).toMatchObject({
      handlerConflict: { ...conflict, replaced: true },
    });
    expect(submit([call('bill')])).not.toHaveProperty('handlerConflict');
    expect(submit([KEEP])).toMatchObject({ handlerConflict: { handler: '', pendingHandler: 'bill' } });
  });

  it('names a conflict within one submission, but none between queues', () => {
    const specs = [call('mail'), { ...call('ship'), queue: 'other' }, call('mail'), call('bill')];
    expect(submit(specs)).toMatchObject({ handlerConflict: conflict });
  });

  it('names no conflict below feature level 13', () => {
    driver = new WorkflowDriver({}, 12);
    expect(submit([call('mail'), call('bill')])).not.toHaveProperty('handlerConflict');
  });
});

describe('releasing a unique key', () => {
  it('lets the job that waited for a running job start, and makes the next submission a duplicate of that job', () => {
    const running = driver.submitOne(KEEP);
    driver.assign(running, 'w1');
    const pending = driver.submitOne(KEEP);
    expect(driver.job(pending)).toMatchObject(BLOCKED);
    change(running, { releaseKey: true });
    expect(driver.job(pending)).toMatchObject({ state: 'ready' });
    expect(submit([KEEP])).toMatchObject({ jobIds: [pending], duplicates: [0] });
  });

  it('is refused for a reserved key', () => {
    const jobId = driver.submitOne({ ...KEEP, uniqueForMs: 1_000 });
    expect(change(jobId, { releaseKey: true })).toEqual(refused({ code: 'keyNotReleasable', jobId }));
  });
});
