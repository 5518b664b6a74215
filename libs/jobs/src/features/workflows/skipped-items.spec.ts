import type { RetryJob } from '../../model/commands/commands.js';
import { countAllowedFailures } from '../../model/records/workflows/allowed-failures.js';
import type { AttemptEnd, InnerSpec, JobId, JobSpec, Step } from '../../model/records/jobs/job.js';
import type { ChildPlace } from '../../model/records/workflows/workflow.js';
import { anEnd, aSpec } from '../../testing/machine.spec-support.js';
import { aValue, BY_ATTEMPT, ValueDriver } from '../../services/values/values.spec-support.js';
import { aStep, aWorkflow, WorkflowDriver } from './workflows.spec-support.js';

let driver: WorkflowDriver;
beforeEach(() => (driver = new WorkflowDriver()));

/** Submits the steps `render`, `send` and `last`, and runs `render`, whose first of three items fails. */
function rendered(send: Partial<Step> = {}, last: Partial<Step> = {}): JobId {
  const id = driver.submitOne(
    aWorkflow(
      aStep('render', {}, { items: ['a', 'b', 'c'], allowFailure: true }),
      aStep('send', { render: 'succeeded' }, { forEach: 'render', ...send }),
      aStep('last', { send: 'succeeded' }, last),
    ),
  );
  runItems(id, 0, { 0: 'failed', 1: 'succeeded', 2: 'succeeded' });
  return id;
}

/** Each item returns its index. */
function runItems(id: JobId, step: number, outcomes: Record<number, 'succeeded' | 'failed'>): void {
  const parent = driver.part(id, step);
  for (const [index, outcome] of Object.entries(outcomes)) driver.run(parent, Number(index), outcome, index);
}

function retry(jobId: JobId, fields: Partial<RetryJob>): void {
  driver.command({ type: 'retryJob', jobId, ifRevision: undefined, ended: driver.job(jobId), ...fields });
}

const itemStates = (id: JobId, step: number) => driver.states(driver.part(id, step));
const inputOf = (parent: JobId, index: number) =>
  driver.machine.partInput(driver.job(driver.part(parent, index)).part as ChildPlace);

it('an item keeps its index through a chain of loops, in the results of all of them', () => {
  const id = rendered({}, { forEach: 'send' });
  runItems(id, 1, { 1: 'succeeded', 2: 'succeeded' });
  expect(itemStates(id, 2)).toBe('running: skipped ready ready');
  expect(inputOf(driver.part(id, 2), 2)).toMatchObject({
    index: 2,
    item: '2',
    results: { render: '[null,1,2]', send: '[null,1,2]' },
  });
});

it('a skipped item is no further failure, and a retry of the workflow makes up for it', () => {
  const id = rendered({ allowFailure: true }, { forEach: 'send' });
  runItems(id, 1, { 1: 'failed', 2: 'succeeded' });
  expect(itemStates(id, 2)).toBe('running: skipped skipped ready');
  runItems(id, 2, { 2: 'succeeded' });
  expect(countAllowedFailures(driver.job(id))).toBe(2);
  retry(id, {});
  runItems(id, 0, { 0: 'succeeded' });
  expect(itemStates(id, 1)).toBe('running: ready ready ready');
});

it('a step that collects the results neither gets nor counts the skipped items', () => {
  const id = rendered({}, { when: 'send.length == 2' });
  runItems(id, 1, { 1: 'succeeded', 2: 'succeeded' });
  expect(inputOf(id, 2).results).toMatchObject({ send: '[1,2]' });
});

const WITH_OUTPUT = { job: aSpec({ task: { ...aSpec().task, outputs: ['out'] } as JobSpec['task'] }) as InnerSpec };

it.each<[string, Partial<Step>, Partial<AttemptEnd>, object]>([
  [
    'stored result',
    {},
    { resultRef: aValue(1) },
    { results: { send: '[null,null]' }, storedResults: [{ index: 0 }, { index: 1 }] },
  ],
  [
    'file',
    WITH_OUTPUT,
    { outputs: [{ path: 'out', value: aValue(1) }] },
    { results: { send: '[null,null,null]' }, outputs: [{ index: 1 }, { index: 2 }] },
  ],
])('a collecting step finds the %s of an item at its position in the list of results', (_, send, end, input) => {
  const values = new ValueDriver();
  driver = values;
  const id = rendered(send);
  const step = driver.part(id, 1);
  values.upload(aValue(1), BY_ATTEMPT);
  for (const index of [1, 2])
    driver.finish('w1', driver.assign(driver.part(step, index), 'w1'), anEnd('succeeded', end));
  expect(inputOf(id, 2)).toMatchObject(input);
});

it.each<[Partial<RetryJob>, string]>([
  [{ part: 1, failedItemsOnly: true }, 'running: skipped succeeded ready'],
  [{ part: 1 }, 'running: skipped ready ready'],
])('the retry %j of a loop leaves its skipped item skipped', (fields, states) => {
  const id = rendered();
  runItems(id, 1, { 1: 'succeeded', 2: 'failed' });
  retry(id, fields);
  expect(itemStates(id, 1)).toBe(states);
});

it.each<[Partial<RetryJob>, string]>([
  [{ part: 1, failedItemsOnly: true }, 'running: succeeded ready'],
  [{ part: 1 }, 'running: skipped ready ready'],
])('a loop of feature level 14 keeps its numbers only if the retry %j keeps an item', (fields, states) => {
  driver = new WorkflowDriver({}, 14);
  const id = rendered();
  runItems(id, 1, { 0: 'succeeded', 1: 'failed' });
  driver.raiseLevel();
  retry(id, fields);
  expect(itemStates(id, 1)).toBe(states);
});
