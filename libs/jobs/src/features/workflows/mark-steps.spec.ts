import type { RetryJob } from '../../model/commands/commands.js';
import type { InnerSpec, JobId, Step } from '../../model/records/jobs/job.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { chain, Reports } from '../../services/used-days/used-days.spec-support.js';
import { aStep, aWorkflow, WorkflowDriver } from './workflows.spec-support.js';

const DATE = '2023-11-01';
const UNFIT = { type: 'refused', refusal: { code: 'jobStateUnfit' } };
const after = (name: string, needed: string, more: Partial<Step> = {}) => aStep(name, { [needed]: 'succeeded' }, more);
const CHAIN = [aStep('a'), after('b', 'a'), after('c', 'b')];

let driver: WorkflowDriver;
beforeEach(() => (driver = new WorkflowDriver()));

function retry(jobId: JobId, fields: Partial<RetryJob> = {}) {
  return driver.command({ type: 'retryJob', jobId, ifRevision: undefined, ...fields });
}

/** Submits a workflow, and lets its first step fail. */
function failedAtFirst(...steps: readonly Step[]): JobId {
  const id = driver.submitOne(aWorkflow(...steps));
  driver.run(id, 0, 'failed', 'half');
  return id;
}

it('a workflow goes on after a marked step, which hands on no result, and retries its other failed steps', () => {
  const id = failedAtFirst(...CHAIN, aStep('other'));
  driver.run(id, 3, 'failed');
  retry(id, { markedSteps: [0] });
  expect(driver.states(id)).toBe('running: succeeded ready waiting ready');
  expect(driver.machine.partInput({ parent: id, index: 1, step: 'b' }).results).toEqual({});
});

it('marking the only failed step ends the workflow, and repeats none of its other steps', () => {
  const id = driver.submitOne(aWorkflow(aStep('a'), after('b', 'a')));
  driver.run(id, 0);
  driver.run(id, 1, 'failed');
  retry(id, { markedSteps: [1] });
  expect(driver.states(id)).toBe('succeeded: succeeded succeeded');
});

it('a later retry keeps a mark, unless it names the step', () => {
  const id = failedAtFirst(...CHAIN);
  retry(id, { markedSteps: [0] });
  driver.run(id, 1, 'failed');
  expect(retry(id, { markedSteps: [0] })).toMatchObject(UNFIT);
  retry(id);
  expect(driver.states(id)).toBe('running: succeeded ready waiting');
  driver.run(id, 1, 'failed');
  retry(id, { part: 0 });
  driver.run(id, 0, 'succeeded', '7');
  expect(driver.machine.partInput({ parent: id, index: 1, step: 'b' }).results).toEqual({ a: '7' });
});

it.each<[string, Partial<RetryJob>]>([
  ['a step behind one that runs again', { markedSteps: [1] }],
  ['the step to start from', { markedSteps: [0], part: 0 }],
  ['a step that the workflow lacks', { markedSteps: [3] }],
])('a retry cannot mark %s', (_, fields) => {
  expect(retry(failedAtFirst(...CHAIN), fields)).toMatchObject(UNFIT);
});

it('a step that never started can be marked together with the failed step before it', () => {
  const id = failedAtFirst(...CHAIN);
  retry(id, { markedSteps: [1, 0] });
  expect(driver.states(id)).toBe('running: succeeded succeeded ready');
});

it('no step of an unfinished workflow can be marked', () => {
  expect(retry(failedAtFirst(aStep('a'), aStep('b')), { markedSteps: [0] })).toMatchObject(UNFIT);
});

it('an allowed failure before a marked step is not retried', () => {
  const id = failedAtFirst(aStep('a', {}, { allowFailure: true }), after('b', 'a'), after('c', 'b'));
  driver.run(id, 1, 'failed');
  retry(id, { markedSteps: [1] });
  expect(driver.states(id)).toBe('running: failed succeeded ready');
});

it('a step with items is marked as a whole', () => {
  const id = driver.submitOne(aWorkflow(aStep('a', {}, { items: ['x', 'y'] }), after('b', 'a')));
  const step = driver.part(id, 0);
  driver.run(step, 0, 'succeeded', '1');
  driver.run(step, 1, 'failed');
  retry(id, { markedSteps: [0] });
  expect(driver.states(id)).toBe('running: succeeded ready');
  expect(driver.machine.partInput({ parent: id, index: 1, step: 'b' }).results).toEqual({});
});

it.each([{ when: 'a == yes' }, { forEach: 'a' }])('a step that reads a marked step with %j fails', (reading) => {
  const id = failedAtFirst(aStep('a'), after('b', 'a', reading));
  retry(id, { markedSteps: [0] });
  expect(driver.states(id)).toBe('failed: succeeded failed');
  expect(driver.job(id).parts?.failure).toContain('was marked as succeeded');
});

it('a step that handles the failure of a marked step is skipped', () => {
  const id = failedAtFirst(aStep('a'), aStep('alert', { a: 'failed' }));
  driver.run(id, 1);
  retry(id, { markedSteps: [0] });
  expect(driver.states(id)).toBe('succeeded: succeeded skipped');
});

it('a rejected approval that is marked is not asked for again', () => {
  const job = aSpec({ task: { kind: 'wait', prompt: 'Go?', timeoutMs: 0 } }) as InnerSpec;
  const jobId = driver.submitOne(aWorkflow(aStep('approve', {}, { job }), after('b', 'approve')));
  driver.command({ type: 'signalJob', jobId, part: 0, rejected: true, data: '', reason: '', sender: '' });
  retry(jobId, { markedSteps: [0] });
  expect(driver.states(jobId)).toBe('running: succeeded ready');
});

it('the audit log and the step say who has marked it, also in a workflow from the history', () => {
  const jobId = driver.submitOne(aWorkflow(...CHAIN));
  driver.command({ type: 'cancelJob', jobId, reason: '' });
  expect(driver.machine.job(jobId)).toBeUndefined();
  const ended = driver.job(jobId);
  const command = { type: 'retryJob', jobId, ifRevision: undefined, ended, markedSteps: [0, 1] } as const;
  driver.apply(driver.envelope(command, { principal: 'anna', caller: { tokenId: '', address: '', trusted: true } }));
  expect(driver.job(jobId).parts?.notes[0]?.reason).toBe('marked as succeeded by anna');
  expect(JSON.stringify([...driver.machine.records()])).toContain('marked a, b as succeeded');
});

describe('in the run of a schedule', () => {
  let reports: Reports;
  beforeEach(() => (driver = reports = new Reports(chain({ timeoutMs: 1_000 }))));

  it('a marked wait is overridden as by a signal, and the run is outdated once that day arrives', () => {
    const id = reports.trigger('report', DATE);
    reports.pass(1_001);
    retry(id, { markedSteps: [0] });
    expect(reports.resultOfWait(id)).toEqual({ schedule: 'orders', date: DATE, outcome: 'overridden' });
    reports.run(id, 1);
    reports.run(id, 2);
    reports.runDay('orders', DATE);
    expect(reports.outdated(id)).toBe(`orders ${DATE} arrived`);
  });

  it('a run that succeeds by a mark counts for its day', () => {
    reports.runDay('orders', DATE);
    const id = reports.trigger('report', DATE);
    reports.run(id, 1);
    reports.run(id, 2, 'failed');
    retry(id, { markedSteps: [2] });
    expect(reports.machine.scheduleDay('report', DATE)).toMatchObject({ status: 'succeeded' });
  });

  it('a marked step counts as having used the day that its failed job used', () => {
    reports.runDay('orders', DATE);
    const id = reports.trigger('report', DATE);
    reports.run(id, 1, 'failed');
    reports.runDay('orders', DATE);
    retry(id, { markedSteps: [1] });
    reports.run(id, 2);
    expect(reports.outdated(id)).toBe(`orders ${DATE} ranAgain`);
  });
});
