import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { anEnd, aScheduleSpec, aSpec, refused } from '../../testing/machine.spec-support.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { anArray, aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';
import { specCharge, specsCharge } from '../../model/storage/charges.js';

const OVER_BUDGET = { refusal: { code: 'backlogOverBudget' } };
const ACCEPTED = { type: 'jobsSubmitted' };
const JOB_BYTES = specCharge(aSpec());

let driver: WorkflowDriver;

const usedBytes = () => driver.machine.backlog().usedBytes;
const setBudget = (budgetBytes: number) => driver.command({ type: 'setBacklogBudget', budgetBytes });
const submit = (specs: JobSpec[], idempotencyKey = '') => driver.command({ type: 'submitJobs', specs, idempotencyKey });
const fail = (jobId: JobId) => driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));

function withPayload(bytes: number, changes: Partial<JobSpec> = {}): JobSpec {
  const payload = Buffer.alloc(bytes).toString('base64');
  return aSpec({ task: { kind: 'handler', handler: 'send-payment-reminder', payload }, ...changes });
}

beforeEach(() => {
  driver = new WorkflowDriver();
});

afterEach(() => {
  const { machine, options } = driver;
  const restored = restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash());
  expect(restored.backlog()).toEqual(machine.backlog());
});

describe('the backlog', () => {
  it('has room for ten million delayed jobs with payloads of 200 bytes', () => {
    submit([withPayload(200, { delayMs: 86_400_000 })]);
    expect(driver.machine.backlog()).toMatchObject({ jobs: 1, maxJobs: 10_000_000, budgetBytes: 2 ** 32 });
    expect(usedBytes() * 10_000_000).toBeLessThan(2 ** 32);
  });

  it('has the earlier limit and no budget below feature level 12, but is already measured', () => {
    driver = new WorkflowDriver({}, 11);
    driver.submitOne();
    expect(setBudget(1)).toEqual(refused({ code: 'featureLevelTooLow', needed: 12, level: 11 }));
    expect(driver.machine.backlog()).toEqual({ jobs: 1, maxJobs: 2_000_000, usedBytes: JOB_BYTES });
  });

  it('charges what feature level 12 has fixed', () => {
    const specs = [
      withPayload(300),
      withPayload(300, { labels: { team: 'a' } }),
      withPayload(300, { limitKey: 'k' }),
      withPayload(300, { uniqueKey: 'k' }),
      withPayload(300, { onFailure: withPayload(0) }),
      withPayload(300, anArray(1_000)),
    ];
    expect(specs.map(specCharge)).toEqual([481, 494, 482, 482, 662, 9_126]);
  });

  it('charges a limit key once, for as long as it has an unfinished job', () => {
    const jobBytes = specCharge(aSpec({ limitKey: 'a' }));
    const [first = '', , other = ''] = driver.submit(...['a', 'a', 'b'].map((limitKey) => aSpec({ limitKey })));
    expect(usedBytes()).toBe(3 * jobBytes + 2 * 4_200);
    for (const jobId of [first, other]) driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(usedBytes()).toBe(jobBytes + 4_200);
  });

  it('charges a limit key in each queue that uses it', () => {
    const [jobId = ''] = driver.submit(aSpec({ limitKey: 'a' }), aSpec({ limitKey: 'a' }));
    const before = usedBytes();
    driver.command({ type: 'changeJob', jobId, ifRevision: undefined, priority: undefined, queue: 'other' });
    expect(usedBytes() - before).toBe(4_200);
  });

  it.each([
    ['queue', (name: string) => aSpec({ queue: name })],
    ['requirement for a worker', (name: string) => aSpec({ workerLabels: { host: name } })],
  ])('charges each different %s beyond the first thousand', (_, specOf) => {
    const specs = Array.from({ length: 1_000 }, (_, number) => specOf(`n${number}`));
    driver.submit(...specs);
    expect(usedBytes()).toBe(specsCharge(specs));
    const extra = specOf('extra');
    const jobIds = driver.submit(extra, extra);
    expect(usedBytes()).toBe(specsCharge([...specs, extra, extra]) + 5_100);
    for (const jobId of jobIds) driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(usedBytes()).toBe(specsCharge(specs));
  });

  it('refuses a submission whole, answers a repeated one, and has room again when a job ends', () => {
    setBudget(2 * JOB_BYTES);
    const jobId = driver.submitOne();
    expect(submit([aSpec(), aSpec()])).toEqual(
      refused({
        code: 'backlogOverBudget',
        budgetBytes: 2 * JOB_BYTES,
        usedBytes: JOB_BYTES,
        addingBytes: 2 * JOB_BYTES,
      }),
    );
    // So small a budget has no room for a user's key.
    const key = 'synod-auto-3f2b8c1e-7a4d-4e9b-b5c6-0d1e2f3a4b5c';
    expect(submit([aSpec()], key)).toMatchObject(ACCEPTED);
    expect(submit([aSpec()], key)).toMatchObject({ replayed: true });
    fail(jobId);
    expect(submit([aSpec()])).toMatchObject(ACCEPTED);
  });

  it('counts the slices of a large submission from its acceptance', () => {
    const submitThree = () => {
      driver.command({ type: 'stageJobs', stagingId: 's', specs: [aSpec(), aSpec()] });
      const staged = { stagingId: 's', jobCount: 2, specsHashA: 1, specsHashB: 1 };
      return driver.command({ type: 'submitJobs', specs: [aSpec()], idempotencyKey: '', staged });
    };
    setBudget(5 * JOB_BYTES);
    expect(submitThree()).toMatchObject(ACCEPTED);
    expect(submitThree()).toMatchObject(OVER_BUDGET);
    driver.pass(1);
    expect(usedBytes()).toBe(3 * JOB_BYTES);
  });

  it('refuses only those duplicates of a unique job that make it larger', () => {
    const replacement = (bytes: number) => withPayload(bytes, { uniqueKey: 'k', onDuplicate: 'replace' });
    submit([replacement(300)]);
    setBudget(1);
    expect(submit([withPayload(900, { uniqueKey: 'k' })])).toMatchObject(ACCEPTED);
    expect(submit([replacement(900)])).toMatchObject({ refusal: { addingBytes: 600 } });
    expect(submit([replacement(900), replacement(30)])).toMatchObject(ACCEPTED);
    expect(usedBytes()).toBe(specCharge(replacement(30)));
  });

  it('refuses a retry of a dead letter, and of a job from the history', () => {
    const failed = driver.submitOne();
    fail(failed);
    const succeeded = driver.complete('w1');
    setBudget(JOB_BYTES);
    expect([driver.retry(failed), driver.retry(succeeded)]).toMatchObject([OVER_BUDGET, OVER_BUDGET]);
  });

  it('redrives as many jobs as fit', () => {
    driver.submit(aSpec(), aSpec()).forEach(fail);
    setBudget(2 * JOB_BYTES);
    const redrive = () => driver.command({ type: 'redriveQueue', queue: 'default', limit: 10 });
    expect(redrive()).toMatchObject({ redriven: 1, more: true });
    expect(redrive()).toMatchObject(OVER_BUDGET);
  });

  it('refuses a trigger whose run does not fit', () => {
    setBudget(1);
    driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec(), paused: false });
    expect(driver.command({ type: 'triggerSchedule', scheduleId: 's' })).toMatchObject({
      refusal: { code: 'backlogOverBudget' },
    });
  });

  it('grows with the attempts that a job keeps, and no further', () => {
    const jobId = driver.submitOne();
    const sizes = Array.from({ length: 18 }, () => {
      fail(jobId);
      driver.retry(jobId);
      return usedBytes();
    });
    expect(new Set(sizes).size).toBe(16);
  });

  it('grows with the results that a workflow keeps', () => {
    const id = driver.submitOne(aWorkflow(aStep('a'), aStep('b', { a: 'succeeded' })));
    const before = usedBytes();
    driver.run(id, 0, 'succeeded', 'x'.repeat(10_000));
    expect(usedBytes()).toBeGreaterThan(before + 10_000);
  });
});

describe.each(['bytes', 'jobs'])('a backlog at its limit of %s', (limit) => {
  function fillWith(changes: Partial<JobSpec>): JobId {
    if (limit === 'jobs') driver = new WorkflowDriver({ maxUnfinishedJobs: 1 });
    else setBudget(specCharge(aSpec(changes)));
    const id = driver.submitOne(changes);
    expect(submit([aSpec()]).type).toBe('refused');
    return id;
  }

  it('lets a workflow finish', () => {
    const id = fillWith(aWorkflow(aStep('a'), aStep('b'), aStep('c', { a: 'succeeded' })));
    expect(driver.states(id)).toBe('running: ready ready waiting');
    for (const index of [0, 1, 2]) driver.run(id, index);
    expect(driver.job(id).state).toBe('succeeded');
    expect(usedBytes()).toBe(0);
  });

  it('lets an array finish, with one ready task at a time', () => {
    const id = fillWith(anArray(3));
    const first = driver.assign(driver.part(id, 0), 'w1');
    expect(driver.states(id)).toBe('running: running ready waiting');
    driver.finish('w1', first);
    for (const index of [1, 2]) driver.run(id, index);
    expect(driver.job(id).state).toBe('succeeded');
  });
});
