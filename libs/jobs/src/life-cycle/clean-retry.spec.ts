import { anArray, aStep, aWorkflow, WorkflowDriver } from '../features/workflows/workflows.spec-support.js';
import type { JobId, JobSpec } from '../model/records/jobs/job.js';
import { anEnd, aScheduleSpec, aSpec } from '../testing/machine.spec-support.js';

/** Returns the id of the job that a worker runs: the job itself, or its first child. */
function workOf(driver: WorkflowDriver, jobId: JobId): JobId {
  return driver.job(jobId).parts === undefined ? jobId : driver.part(jobId, 0);
}

/** Starts a run that a newer run terminates, and lets both end. Returns the id of the terminated run. */
function terminatedRun(driver: WorkflowDriver, job: Partial<JobSpec>): JobId {
  const spec = aScheduleSpec({ job: aSpec(job), overlap: 'terminateOther' });
  driver.command({ type: 'setSchedule', scheduleId: 's', spec, paused: false });
  const trigger = () => (driver.command({ type: 'triggerSchedule', scheduleId: 's' }) as { jobId: JobId }).jobId;
  const first = trigger();
  const attempt = driver.assign(workOf(driver, first), 'w1');
  const second = trigger();
  driver.finish('w1', attempt, anEnd('cancelled'));
  driver.finish('w1', driver.assign(workOf(driver, second), 'w1'));
  expect(driver.job(first)).toMatchObject({ state: 'cancelled', terminated: true });
  return first;
}

/** Cancels a job once a worker has it, and returns whether the worker must stop it without a grace period. */
function isKilledByCancellation(driver: WorkflowDriver, jobId: JobId): boolean {
  const work = workOf(driver, jobId);
  driver.assign(work, 'w1');
  driver.command({ type: 'cancelJob', jobId, reason: '' });
  return driver.job(work).terminated === true;
}

describe.each<[string, Partial<JobSpec>]>([
  ['a job', {}],
  ['a workflow', aWorkflow(aStep('a'))],
  ['an array', anArray(1)],
])('%s that a newer run has terminated', (_, job) => {
  it('keeps nothing of that stop through a retry, and has its kill grace again', () => {
    const driver = new WorkflowDriver();
    const jobId = terminatedRun(driver, job);
    driver.retry(jobId);
    expect(driver.job(jobId)).toMatchObject({ cancelRequested: false, cancelReason: '', finishedAtMs: undefined });
    expect(driver.job(jobId).terminated).toBeUndefined();
    expect(isKilledByCancellation(driver, jobId)).toBe(false);
  });

  it('has its kill grace again after an upgrade, even if it was retried before', () => {
    const driver = new WorkflowDriver({}, 12);
    const jobId = terminatedRun(driver, job);
    driver.retry(jobId);
    expect(driver.job(jobId).terminated).toBe(true);
    driver.raiseLevel();
    expect(isKilledByCancellation(driver, jobId)).toBe(false);
  });
});

it('the steps of a retried run have their kill grace when the workflow times out', () => {
  const driver = new WorkflowDriver();
  const jobId = terminatedRun(driver, { ...aWorkflow(aStep('a')), startToCloseTimeoutMs: 500 });
  driver.retry(jobId);
  const step = driver.assign(driver.part(jobId, 0), 'w1').jobId;
  driver.pass(500);
  expect(driver.job(step).cancelRequested).toBe(true);
  expect(driver.job(step).terminated).toBeUndefined();
});

it('a retried workflow that waits for its turn no longer has the start time of its earlier run', () => {
  const driver = new WorkflowDriver();
  const jobId = terminatedRun(driver, aWorkflow(aStep('a')));
  driver.command({ type: 'triggerSchedule', scheduleId: 's' });
  driver.retry(jobId);
  expect(driver.job(jobId)).toMatchObject({ waitReason: 'overlap', parts: { startedAtMs: 0 } });
});

it('a retry of a workflow that timed out during its clean-up has neither its failure nor its deadline', () => {
  const driver = new WorkflowDriver();
  const workflow = aWorkflow(aStep('a'), aStep('tidy', { a: 'finished' }, { always: true }));
  const jobId = driver.submitOne({ ...workflow, startToCloseTimeoutMs: 500 });
  driver.pass(500);
  driver.run(jobId, 1);
  driver.retry(jobId);
  driver.pass(499);
  driver.run(jobId, 0);
  driver.run(jobId, 1);
  expect(driver.states(jobId)).toBe('succeeded: succeeded succeeded');
});
