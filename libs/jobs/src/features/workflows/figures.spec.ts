import { Driver } from '../../testing/machine.spec-support.js';
import { durationMs, startedAtMs } from '../../model/records/schedules/run-times.js';
import { anArray, aStep, aWorkflow, aWorkflowWorker, WorkflowDriver } from './workflows.spec-support.js';

function driverAtLevel9(): Driver {
  const driver = new Driver();
  driver.raiseLevel(9);
  driver.open(aWorkflowWorker('w1'));
  return driver;
}

describe('the duration of a workflow or array', () => {
  it.each([
    ['a workflow', aWorkflow(aStep('a'), aStep('b'))],
    ['an array', anArray(2)],
  ])('of %s runs from the first assignment to the end', (_kind, spec) => {
    const driver = new WorkflowDriver();
    const parent = driver.submitOne(spec);
    driver.pass(5_000);
    expect(startedAtMs(driver.job(parent))).toBeUndefined();
    driver.run(parent, 0);
    const startMs = driver.job(parent).parts?.startedAtMs ?? 0;
    expect(startMs).toBeGreaterThanOrEqual(driver.job(parent).submittedAtMs + 5_000);
    expect(durationMs(driver.job(parent))).toBeUndefined();
    driver.pass(2_000);
    driver.run(parent, 1, 'failed');
    const ended = driver.job(parent);
    expect(durationMs(ended)).toBe((ended.finishedAtMs ?? 0) - startMs);
  });

  it('starts with the first item of a forEach step, and again after a retry', () => {
    const driver = new WorkflowDriver();
    const workflow = driver.submitOne(aWorkflow(aStep('a', {}, { items: ['x'] })));
    driver.run(driver.part(workflow, 0), 0, 'failed');
    expect(startedAtMs(driver.job(workflow))).toBeDefined();
    driver.retry(workflow);
    expect(startedAtMs(driver.job(workflow))).toBeUndefined();
  });

  it('is not recorded below feature level 10, and then counts from the submission', () => {
    const driver = driverAtLevel9();
    const array = driver.submitOne(anArray(2));
    expect(startedAtMs(driver.job(array))).toBeUndefined();
    driver.nowMs += 5_000;
    driver.assign(driver.machine.liveChild(array, 0)?.jobId ?? '', 'w1');
    expect(driver.job(array).parts).not.toHaveProperty('startedAtMs');
    expect(startedAtMs(driver.job(array))).toBe(driver.job(array).submittedAtMs);
  });
});

describe('counts', () => {
  it('tell child jobs from other jobs, and a queue shows the tasks in place of their array', () => {
    const driver = new WorkflowDriver();
    const array = driver.submitOne(anArray(3));
    driver.submitOne();
    driver.assign(driver.part(array, 0), 'w1');
    expect(driver.machine.counts()).toMatchObject({ ready: 3, assigned: 1, running: 1 });
    expect(driver.machine.childCounts()).toMatchObject({ ready: 2, assigned: 1, running: 0 });
    expect(driver.machine.queue('default')?.counts).toMatchObject({ waiting: 0, ready: 3, assigned: 1, running: 0 });
  });

  it.each([
    ['once from feature level 10', () => new WorkflowDriver(), 1],
    ['with its tasks below that level', driverAtLevel9, 3],
  ])('have an array that succeeded %s', (_when, makeDriver, expected) => {
    const driver = makeDriver();
    const array = driver.submitOne(anArray(2));
    for (const index of [0, 1])
      driver.finish('w1', driver.assign(driver.machine.liveChild(array, index)?.jobId ?? '', 'w1'));
    expect(driver.machine.counts().succeeded).toBe(expected);
  });
});
