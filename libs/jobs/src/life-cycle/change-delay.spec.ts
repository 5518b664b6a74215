import { anEnd, aScheduleSpec, aSpec, aWorker, Driver, refused } from '../testing/machine.spec-support.js';
import { anArray, aStep, aWorkflow, WorkflowDriver } from '../features/workflows/workflows.spec-support.js';
import type { JobSpec } from '../model/records/jobs/job.js';

const HOUR = 3_600_000;

function begun(level?: number): Driver {
  const driver = new Driver();
  driver.raiseLevel(level);
  driver.open(aWorker('w1'));
  return driver;
}

function delay(driver: Driver, jobId: string, delayMs: number, priority?: number) {
  return driver.command({ type: 'changeJob', jobId, ifRevision: undefined, priority, queue: undefined, delayMs });
}

function advance(driver: Driver, byMs: number): void {
  driver.nowMs += byMs;
  driver.command({ type: 'advanceTime' });
}

describe('changing the delay of a job', () => {
  it.each<[string, Partial<JobSpec>, string]>([
    ['a ready job', {}, 'ready'],
    ['a job with a longer delay', { delayMs: HOUR }, 'ready'],
    ['a job with a shorter delay', { delayMs: 2_000 }, 'ready'],
    ['a job with a start time', { runAtMs: 2 ** 46 }, 'ready'],
    ['a delayed array', { ...anArray(3), delayMs: HOUR }, 'running'],
  ])('starts %s that long after the change', (_, spec, state) => {
    const driver = begun();
    const jobId = driver.submitOne(spec);
    advance(driver, 1_000);
    expect(delay(driver, jobId, 5_000)).toMatchObject({ type: 'jobChanged' });
    advance(driver, 4_999);
    expect(driver.job(jobId)).toMatchObject({ state: 'waiting', waitReason: 'delay' });
    expect([...driver.machine.readyClasses()].flatMap((ready) => [...ready.jobs()])).toEqual([]);
    advance(driver, 1);
    expect(driver.job(jobId).state).toBe(state);
  });

  it.each<[string, Partial<JobSpec>]>([
    ['a step', aWorkflow(aStep('a'), aStep('b'))],
    ['an array task', anArray(2)],
  ])('holds back %s alone, also after a restart from a checkpoint', (_, spec) => {
    const driver = new WorkflowDriver();
    const parent = driver.submitOne(spec);
    const child = driver.part(parent, 0);
    delay(driver, child, 5_000);
    driver.run(parent, 1);
    expect(driver.job(child).state).toBe('waiting');
    driver.pass(5_000);
    driver.run(parent, 0);
    expect(driver.job(parent).state).toBe('succeeded');
  });

  it('replaces the wait for a retry', () => {
    const driver = begun();
    const retry = {
      maxAttempts: 2,
      backoff: 'fixed',
      initialMs: HOUR,
      maxMs: HOUR,
      jitterPercent: 0,
      notRetriedExitCodes: [],
      notRetriedErrors: [],
    } as const;
    const jobId = driver.submitOne({ retry });
    driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
    delay(driver, jobId, 5_000);
    expect(driver.job(jobId)).toMatchObject({ waitReason: 'backOff', waitsUntilMs: driver.nowMs + 5_000 });
  });

  it('to 0 ends the wait, and may change the priority too', () => {
    const driver = begun();
    const jobId = driver.submitOne({ delayMs: HOUR });
    expect(delay(driver, jobId, 0, 7)).toEqual({ type: 'jobChanged', jobId, revision: driver.job(jobId).revision });
    expect(driver.job(jobId)).toMatchObject({ state: 'ready', spec: { priority: 7 } });
  });

  it('moves the deadline that counts from the end of the delay', () => {
    const driver = begun();
    const jobId = driver.submitOne({ scheduleToStartTimeoutMs: 1_000 });
    delay(driver, jobId, 5_000);
    advance(driver, 5_999);
    expect(driver.job(jobId).state).toBe('ready');
    advance(driver, 1);
    expect(driver.job(jobId).state).toBe('expired');
  });

  it('does not let a scheduled job overtake the earlier job that it waits for', () => {
    const driver = begun();
    const spec = aScheduleSpec({ overlap: 'bufferAll' });
    driver.command({ type: 'setSchedule', scheduleId: 's', spec, paused: false });
    const trigger = () => (driver.command({ type: 'triggerSchedule', scheduleId: 's' }) as { jobId: string }).jobId;
    const first = trigger();
    const second = trigger();
    delay(driver, second, 0);
    delay(driver, second, 5_000);
    expect(driver.job(second).waitReason).toBe('overlap');
    driver.command({ type: 'cancelJob', jobId: first, reason: '' });
    expect(driver.job(second)).toMatchObject({ waitReason: 'delay', waitsUntilMs: driver.nowMs + 5_000 });
  });

  it('is refused as a whole once a worker has the job, or an array has begun', () => {
    const driver = begun();
    const [job, array] = driver.submit(aSpec(), aSpec(anArray(3))) as [string, string];
    driver.assign(job, 'w1');
    expect(delay(driver, job, 5_000)).toEqual(refused({ code: 'jobStateUnfit', jobId: job, state: 'assigned' }));
    expect(delay(driver, array, 5_000, 7)).toEqual(refused({ code: 'jobStateUnfit', jobId: array, state: 'running' }));
    expect(driver.job(array).spec.priority).toBeUndefined();
  });

  it('is refused at feature level 9', () => {
    const driver = begun(9);
    const jobId = driver.submitOne({});
    expect(delay(driver, jobId, 5_000)).toMatchObject({ refusal: { code: 'featureLevelTooLow' } });
    expect(driver.job(jobId).state).toBe('ready');
  });
});
