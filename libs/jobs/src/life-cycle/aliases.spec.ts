import { aStep, aWorkflow, WorkflowDriver } from '../features/workflows/workflows.spec-support.js';
import type { InnerSpec, JobSpec } from '../model/records/jobs/job.js';
import type { KeepPolicy } from '../model/records/jobs/keep.js';
import { anEnd, aSpec, refused } from '../testing/machine.spec-support.js';

const DAY_MS = 86_400_000;

let driver: WorkflowDriver;
beforeEach(() => {
  driver = new WorkflowDriver();
});

const named = (alias: string, keep: KeepPolicy = {}) => ({ alias, keep });
const holderOf = (alias: string) => driver.machine.idempotencyKeys.holderOfAlias(aSpec().queue, alias);
const submit = (...specs: readonly Partial<JobSpec>[]) =>
  driver.command({ type: 'submitJobs', specs: specs.map((spec) => aSpec(spec)), idempotencyKey: '' });

function chain(first: string, second: string, keep?: KeepPolicy): Partial<JobSpec> {
  const job = (alias: string) => ({ job: aSpec(named(alias, keep)) as InnerSpec });
  return aWorkflow(aStep('first', {}, job(first)), aStep('second', { first: 'succeeded' }, job(second)));
}

it('an alias outlasts the unique key of its job, and is free when the job is removed', () => {
  const first = driver.complete('w1', { uniqueKey: 'k', ...named('a', { succeeded: { forMs: DAY_MS } }) });
  expect(driver.submitOne({ uniqueKey: 'k', ...named('a') })).toBe(first);
  expect(driver.submitOne({ uniqueKey: 'a' })).toBe(first);
  expect(driver.submitOne({ uniqueKey: 'k' })).not.toBe(first);
  driver.pass(DAY_MS);
  expect(driver.submitOne(named('a'))).not.toBe(first);
});

it("a job whose alias is another job's unique key is its duplicate, and replaces nothing", () => {
  const keyed = driver.submitOne({ uniqueKey: 'a' });
  const pending = driver.submitOne({ uniqueKey: 'k' });
  expect(driver.submitOne({ uniqueKey: 'k', onDuplicate: 'replace', priority: 1, ...named('a') })).toBe(keyed);
  expect([keyed, pending].map((jobId) => driver.job(jobId).spec.priority)).toEqual([undefined, undefined]);
});

it('a replaced job has only the new alias, and keeps that when it gives up its key', () => {
  const jobId = driver.submitOne({ uniqueKey: 'k', ...named('a') });
  driver.submitOne({ uniqueKey: 'k', onDuplicate: 'replace', ...named('b') });
  const unchanged = { ifRevision: undefined, priority: undefined, queue: undefined };
  expect(driver.command({ type: 'changeJob', jobId, releaseKey: true, ...unchanged })).toMatchObject({
    type: 'jobChanged',
  });
  expect([holderOf('a'), holderOf('b')]).toEqual([undefined, jobId]);
});

it('a retried job keeps its alias beyond the time for which its failure was kept', () => {
  const jobId = driver.submitOne(named('a', { failed: { forMs: DAY_MS } }));
  driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
  driver.retry(jobId);
  driver.pass(2 * DAY_MS);
  expect(holderOf('a')).toBe(jobId);
});

it("a step's alias goes from the workflow to the step's job, and is free when that is removed", () => {
  const flow = driver.submitOne(chain('a', 'b', { succeeded: { forMs: 0 } }));
  expect([holderOf('a'), holderOf('b')]).toEqual([driver.part(flow, 0), flow]);
  driver.run(flow, 0);
  expect([holderOf('a'), holderOf('b')]).toEqual([undefined, driver.part(flow, 1)]);
});

it("a retry of a workflow gives a step's alias to its new job, and keeps those of the later steps", () => {
  const flow = driver.submitOne(chain('a', 'b'));
  driver.run(flow, 0, 'failed');
  driver.retry(flow);
  driver.pass(31 * DAY_MS);
  expect([holderOf('a'), holderOf('b')]).toEqual([driver.part(flow, 0), flow]);
});

it('a step that never runs frees its alias 30 days after a failure, and at once after a cancellation', () => {
  const failed = driver.submitOne(chain('a', 'b'));
  driver.run(failed, 0, 'failed');
  driver.command({ type: 'cancelJob', jobId: driver.submitOne(chain('c', 'd')), reason: '' });
  expect([holderOf('b'), holderOf('d')]).toEqual([failed, undefined]);
  driver.pass(30 * DAY_MS);
  expect(holderOf('b')).toBeUndefined();
});

it("a submission is refused if a step's alias is taken, unless its workflow is a duplicate", () => {
  const keyed = { uniqueKey: 'k', onDuplicate: 'drop', ...chain('a', 'b') } as const;
  expect(submit(keyed, keyed)).toMatchObject({ duplicates: [1] });
  expect(submit(keyed)).toMatchObject({ duplicates: [0] });
  const taken = (alias: string) => refused({ code: 'aliasTaken', alias, queue: aSpec().queue });
  expect(submit(chain('c', 'b'))).toEqual(taken('b'));
  expect(submit(chain('c', 'c'))).toEqual(taken('c'));
  expect(submit(named('c'), chain('d', 'c'))).toEqual(taken('c'));
  expect(holderOf('c')).toBeUndefined();
});

it('an alias is refused below feature level 17', () => {
  driver = new WorkflowDriver({}, 16);
  expect(submit(chain('a', 'b'))).toEqual(refused({ code: 'featureLevelTooLow', needed: 17, level: 16 }));
});
