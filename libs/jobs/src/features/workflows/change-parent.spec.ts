import { neededFeatureLevel } from '../../model/commands/commands.js';
import { aSpec, Driver } from '../../testing/machine.spec-support.js';
import type { InnerSpec, JobId, JobSpec } from '../../model/records/jobs/job.js';
import { stepsOf } from '../../model/records/workflows/step-graph.js';
import { anArray, aStep, aWorkflow, aWorkflowWorker, WorkflowDriver } from './workflows.spec-support.js';

const AFTER_A = { a: 'succeeded' };
const withJob = (changes: Partial<JobSpec>) => ({ job: aSpec(changes) as InnerSpec });

function change(driver: Driver, jobId: JobId, { priority, queue }: { priority?: number; queue?: string }) {
  return driver.command({ type: 'changeJob', jobId, ifRevision: undefined, priority, queue });
}

/** Formats the queue and priority of a job, such as `night 5`. */
function termsOf(driver: Driver, jobId: JobId): string {
  const { queue, priority = 0 } = driver.job(jobId).spec;
  return `${queue} ${priority}`;
}

describe('changing an array', () => {
  it('changes the tasks that exist and those that are created later, but not those on a worker', () => {
    const driver = new WorkflowDriver();
    const array = driver.submitOne(anArray(4, 2));
    const running = driver.assign(driver.part(array, 0), 'w1');
    expect(change(driver, array, { priority: 100, queue: 'night' })).toMatchObject({ type: 'jobChanged' });
    expect(termsOf(driver, array)).toBe('night 100');
    expect(termsOf(driver, driver.part(array, 0))).toBe('default 0');
    expect(termsOf(driver, driver.part(array, 1))).toBe('night 100');
    driver.finish('w1', running);
    expect(termsOf(driver, driver.part(array, 2))).toBe('night 100');
    expect(driver.machine.queue('default')).toBeUndefined();
  });

  it('can reset the priority to 0', () => {
    const driver = new WorkflowDriver();
    const array = driver.submitOne({ ...anArray(2), priority: 7 });
    change(driver, array, { priority: 0 });
    expect(driver.job(driver.part(array, 1)).spec).not.toHaveProperty('priority');
  });

  it('keeps each task of a broadcast on its own worker', () => {
    const driver = new WorkflowDriver();
    driver.open(aWorkflowWorker('w2'));
    const broadcast = driver.submitOne({ broadcast: true });
    change(driver, broadcast, { priority: 3 });
    expect([0, 1].map((index) => driver.job(driver.part(broadcast, index)).spec)).toMatchObject([
      { priority: 3, constraints: ['synod.worker = w1'] },
      { priority: 3, constraints: ['synod.worker = w2'] },
    ]);
  });

  it('is refused once all tasks have started, and when the array has ended', () => {
    const driver = new WorkflowDriver();
    const array = driver.submitOne(anArray(1));
    driver.assign(driver.part(array, 0), 'w1');
    const unfit = { refusal: { code: 'jobStateUnfit' } };
    expect(change(driver, array, { priority: 1 })).toMatchObject(unfit);
    const failed = driver.submitOne(anArray(1));
    driver.run(failed, 0, 'failed');
    expect(change(driver, failed, { priority: 1 })).toMatchObject(unfit);
  });
});

describe('changing a workflow', () => {
  it('changes present and later steps, except for a priority or queue of their own', () => {
    const driver = new WorkflowDriver();
    const workflow = driver.submitOne(
      aWorkflow(
        aStep('a'),
        aStep('b', {}, withJob({ priority: -5 })),
        aStep('c', {}, withJob({ queue: 'gpu' })),
        aStep('d', AFTER_A),
        aStep('e', AFTER_A, withJob({ queue: 'gpu', priority: -5 })),
      ),
    );
    const stepTerms = (...indexes: number[]) => indexes.map((index) => termsOf(driver, driver.part(workflow, index)));
    change(driver, workflow, { priority: 9, queue: 'night' });
    expect(stepTerms(0, 1, 2)).toEqual(['night 9', 'night -5', 'gpu 9']);
    driver.run(workflow, 0);
    expect(stepTerms(3, 4)).toEqual(['night 9', 'gpu -5']);
  });

  it('reaches the items of a forEach step', () => {
    const driver = new WorkflowDriver();
    const workflow = driver.submitOne(aWorkflow(aStep('a', {}, { items: ['x', 'y'], ...withJob(anArray(0, 1)) })));
    const loop = driver.part(workflow, 0);
    change(driver, workflow, { priority: 9, queue: 'night' });
    expect(termsOf(driver, driver.part(loop, 0))).toBe('night 9');
    driver.run(loop, 0);
    expect(termsOf(driver, driver.part(loop, 1))).toBe('night 9');
  });

  it('can be limited to one step that has no job yet', () => {
    const driver = new WorkflowDriver();
    const workflow = driver.submitOne({
      ...aWorkflow(aStep('a'), aStep('b', AFTER_A), aStep('c', AFTER_A)),
      priority: 4,
    });
    const command = { type: 'changeJob', jobId: workflow, ifRevision: undefined, priority: 0, queue: 'gpu' } as const;
    expect(neededFeatureLevel({ ...command, part: 1 })).toBe(10);
    for (const part of [0, 3]) expect(driver.command({ ...command, part })).toMatchObject({ type: 'refused' });
    driver.command({ ...command, part: 1 });
    driver.run(workflow, 0);
    expect([1, 2].map((index) => termsOf(driver, driver.part(workflow, index)))).toEqual(['gpu 0', 'default 4']);
  });

  it('needs a token for the new queue and for the queues of all steps', () => {
    const driver = new WorkflowDriver();
    const shared = driver.submitOne(aWorkflow(aStep('a'), aStep('b', {}, withJob({ queue: 'gpu' }))));
    const own = driver.submitOne(aWorkflow(aStep('a')));
    const token = {
      tokenId: 't',
      name: 't',
      role: 'operator',
      queues: ['default', 'night'],
      hash: 'h',
      expiresAtMs: undefined,
    } as const;
    driver.command({ type: 'createToken', token });
    const caller = { address: 'here', tokenId: 't', trusted: false };
    const move = (jobId: JobId, queue: string) => {
      const command = { type: 'changeJob', jobId, ifRevision: undefined, priority: undefined, queue } as const;
      return driver.apply(driver.envelope(command, { caller })).replies[0];
    };
    expect(move(shared, 'night')).toMatchObject({ refusal: { code: 'wrongQueue', queue: 'gpu' } });
    expect(move(own, 'gpu')).toMatchObject({ refusal: { code: 'wrongQueue', queue: 'gpu' } });
    move(own, 'night');
    expect(termsOf(driver, driver.part(own, 0))).toBe('night 0');
  });

  it('moves the steps of a workflow that still waits for its start time', () => {
    const driver = new WorkflowDriver();
    const workflow = driver.submitOne({ ...aWorkflow(aStep('a')), delayMs: 1_000 });
    change(driver, workflow, { queue: 'night' });
    expect(stepsOf(driver.job(workflow).spec)[0]?.job.queue).toBe('night');
    driver.pass(1_000);
    expect(termsOf(driver, driver.part(workflow, 0))).toBe('night 0');
  });
});

it('below feature level 10, a started array and the queue of a workflow can not be changed', () => {
  const driver = new Driver();
  driver.raiseLevel(9);
  const unfit = { refusal: { code: 'jobStateUnfit' } };
  expect(change(driver, driver.submitOne(anArray(2)), { priority: 1 })).toMatchObject(unfit);
  const delayed = driver.submitOne({ ...aWorkflow(aStep('a')), delayMs: 1_000 });
  expect(change(driver, delayed, { queue: 'night' })).toMatchObject(unfit);
  expect(change(driver, delayed, { priority: 1 })).toMatchObject({ type: 'jobChanged' });
});

describe('changing more child jobs than one log entry may', () => {
  const TASKS = 6;

  function withTwoArrays(level?: number) {
    const driver = new WorkflowDriver({ maxJobsPerSlice: 4 }, level);
    const steps = ['a', 'b'].map((name) => aStep(name, {}, withJob(anArray(TASKS))));
    const workflow = driver.submitOne(aWorkflow(...steps));
    const settle = (): void => {
      while (driver.machine.nextDueMs !== undefined) driver.pass(1);
    };
    settle();
    const tasks = [0, 1].flatMap((step) =>
      Array.from({ length: TASKS }, (_, index) => driver.part(driver.part(workflow, step), index)),
    );
    const countWith = (terms: string) => tasks.filter((task) => termsOf(driver, task) === terms).length;
    return { driver, workflow, lastTask: tasks.at(-1) as JobId, settle, countWith };
  }

  it('changes one slice at once, and the others in later entries', () => {
    const { driver, workflow, settle, countWith } = withTwoArrays();
    change(driver, workflow, { priority: 5 });
    expect(countWith('default 5')).toBe(3);
    expect(driver.machine.isChangingChildren(workflow)).toBe(true);
    settle();
    expect(countWith('default 5')).toBe(2 * TASKS);
    expect(driver.machine.isChangingChildren(workflow)).toBe(false);
  });

  it('changes them all at once below feature level 14', () => {
    const { driver, workflow, countWith } = withTwoArrays(13);
    change(driver, workflow, { priority: 5 });
    expect(countWith('default 5')).toBe(2 * TASKS);
  });

  it('finishes an earlier change together with a later one', () => {
    const { driver, workflow, settle, countWith } = withTwoArrays();
    change(driver, workflow, { queue: 'night' });
    change(driver, workflow, { priority: 5 });
    settle();
    expect(countWith('night 5')).toBe(2 * TASKS);
  });

  it('starts no job in the queue that it is about to leave', () => {
    const { driver, workflow, lastTask } = withTwoArrays();
    change(driver, workflow, { queue: 'night' });
    const assignments = [driver.proposal(lastTask, 'w1')];
    expect(driver.command({ type: 'assignJobs', assignments })).toMatchObject({ refusals: ['jobChanged'] });
  });

  it('refuses the change of a single job meanwhile, because it would be overwritten', () => {
    const { driver, workflow, lastTask, settle } = withTwoArrays();
    change(driver, workflow, { priority: 5 });
    expect(change(driver, lastTask, { priority: 9 })).toMatchObject({
      refusal: { code: 'parentChanging', parentId: workflow },
    });
    settle();
    change(driver, lastTask, { priority: 9 });
    expect(termsOf(driver, lastTask)).toBe('default 9');
  });
});
