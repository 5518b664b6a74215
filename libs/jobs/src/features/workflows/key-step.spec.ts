import type { KeepPolicy } from '../../model/records/jobs/keep.js';
import type { InnerSpec, Step } from '../../model/records/jobs/job.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { aStep, aWorkflow, WorkflowDriver } from './workflows.spec-support.js';

const DAY_MS = 86_400_000;
const ORDER = { uniqueKey: 'order:7', uniqueForMs: 366 * DAY_MS } as const;

let driver: WorkflowDriver;
beforeEach(() => {
  driver = new WorkflowDriver();
});

function submit(keep: KeepPolicy, needs: Step['needs'] = { first: 'succeeded' }) {
  const job = aSpec({ keep: { freesKey: true, ...keep } }) as InnerSpec;
  return driver.submitOne({ ...ORDER, ...aWorkflow(aStep('first'), aStep('keyed', needs, { job })) });
}

it("a workflow's key stays reserved until its step with freesKey is removed", () => {
  const flow = submit({ succeeded: { forMs: 2 * DAY_MS } });
  driver.run(flow, 0);
  driver.run(flow, 1);
  driver.pass(DAY_MS);
  expect(driver.submitOne(ORDER)).toBe(flow);
  driver.pass(DAY_MS);
  expect(driver.submitOne(ORDER)).not.toBe(flow);
});

it('a job that takes the freed key of an unfinished workflow waits for that workflow', () => {
  const flow = submit({ succeeded: { forMs: 0 } }, {});
  driver.run(flow, 1);
  const next = driver.submitOne(ORDER);
  expect([next === flow, driver.job(next).state]).toEqual([false, 'waiting']);
  driver.run(flow, 0);
  expect([driver.submitOne(ORDER), driver.job(next).state]).toEqual([next, 'ready']);
});

it("a retry that replaces the job of the step with freesKey keeps the workflow's key", () => {
  const flow = submit({});
  driver.run(flow, 0);
  driver.run(flow, 1, 'failed');
  driver.retry(flow);
  driver.run(flow, 1);
  expect(driver.submitOne(ORDER)).toBe(flow);
});

it('a workflow that fails before its step with freesKey keeps its key for 30 days', () => {
  const flow = submit({});
  driver.run(flow, 0, 'failed');
  driver.pass(29 * DAY_MS);
  expect(driver.submitOne(ORDER)).toBe(flow);
  driver.pass(DAY_MS);
  expect(driver.submitOne(ORDER)).not.toBe(flow);
});

it('a workflow that is cancelled before its step with freesKey frees its key at once', () => {
  const flow = submit({});
  driver.command({ type: 'cancelJob', jobId: flow, reason: '' });
  expect(driver.submitOne(ORDER)).not.toBe(flow);
});
