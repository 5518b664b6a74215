import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { Pipelines } from '../run-waits/run-waits.spec-support.js';
import { anArray, aStep, aWorkflow } from './workflows.spec-support.js';

const DATE = '2023-11-01';
const UNFIT = { type: 'refused', refusal: { code: 'jobStateUnfit' } };
const FIXED = { task: { kind: 'exec', command: 'fixed', args: [], env: {}, cwd: '', stdin: '', user: '' } } as const;

let driver: Pipelines;
beforeEach(() => (driver = new Pipelines()));

function correct(jobId: JobId, changes: Partial<JobSpec>) {
  return driver.command({ type: 'retryJob', jobId, ifRevision: undefined, corrected: aSpec(changes) });
}

function failedRun(): JobId {
  driver.define('orders');
  const id = driver.trigger('orders', DATE);
  driver.work(id, 'failed');
  return id;
}

it('a corrected run of a single command keeps its id and its firing, and counts for its day', () => {
  const id = failedRun();
  const { firing } = driver.job(id);
  correct(id, FIXED);
  driver.work(id);
  expect(driver.job(id)).toMatchObject({ state: 'succeeded', spec: FIXED, firing, attempts: [{}, { attempt: 2 }] });
  expect(driver.machine.scheduleDay('orders', DATE)).toMatchObject({ status: 'succeeded' });
});

it('a corrected run of an array runs only its unsuccessful tasks, with the new command', () => {
  driver.define('orders', { job: aSpec(anArray(2)) });
  const id = driver.trigger('orders', DATE);
  driver.run(id, 0);
  driver.run(id, 1, 'failed');
  correct(id, { ...FIXED, ...anArray(2) });
  expect(driver.states(id)).toBe('running: succeeded ready');
  expect(driver.job(driver.part(id, 1)).spec).toMatchObject(FIXED);
});

it.each<[string, Partial<JobSpec>]>([
  ['another queue', { queue: 'other' }],
  ['a workflow', aWorkflow(aStep('a'))],
  ['an array', anArray(2)],
  ['a handler', { task: { kind: 'handler', handler: 'work', payload: '' } }],
])('a run of a single command cannot be corrected with %s', (_, changes) => {
  expect(correct(failedRun(), changes)).toMatchObject(UNFIT);
});

it('a run of a single command cannot be corrected below feature level 14', () => {
  driver = new Pipelines({}, 13);
  expect(correct(failedRun(), FIXED)).toMatchObject(UNFIT);
});
