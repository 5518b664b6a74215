import type { InnerSpec, Step } from '../../model/records/jobs/job.js';
import { anEnd } from '../../testing/machine.spec-support.js';
import { aHandlerJob, ValueDriver } from '../../services/values/values.spec-support.js';
import { resultRoomWarning } from './result-room-warning.js';
import { anArray, aStep, aWorkflow } from './workflows.spec-support.js';

const LIST = JSON.stringify(Array.from({ length: 8_000 }, (_, index) => index));
const tasks = (size: number) => ({ job: aHandlerJob(undefined, anArray(size)) as InnerSpec });

/** Returns the steps `s0`, `s1` and so on, which each need the step before. */
function chain(...steps: Partial<Step>[]): Step[] {
  return steps.map((step, index) => aStep(`s${index}`, index === 0 ? {} : { [`s${index - 1}`]: 'succeeded' }, step));
}

it.each([
  ['one loop of the largest size', chain({ ...tasks(10_000), allowFailure: true }, {})],
  ['a second loop whose results no step gets', chain(tasks(10_000), tasks(10_000))],
  ['an array that is too large to collect results', chain({ ...tasks(100_000), allowFailure: true }, {})],
  ['loops whose lists are not known yet', chain({}, { forEach: 's0' }, { forEach: 's1' }, {})],
])('a workflow with %s gets no warning', (_what, steps) => {
  expect(resultRoomWarning(steps, undefined)).toBeUndefined();
});

it('a loop over the results of a loop counts the items again', () => {
  const steps = chain(tasks(8_000), { forEach: 's0' }, {});
  expect(resultRoomWarning(steps, undefined)).toMatch(/16000 items .* about 13797/);
});

it('the items of a parameter are counted before the workflow starts', () => {
  const steps = chain({ forEach: 'params.ids' }, { forEach: 's0' }, {});
  expect(resultRoomWarning(steps, { params: [{ name: 'ids', type: 'string', value: LIST }] })).toContain('16000 items');
});

it('the items that a step returns are counted before any of them runs', () => {
  const driver = new ValueDriver();
  const steps = chain({}, { forEach: 's0' }, { forEach: 's1' }, {});
  const jobId = driver.submitOne(aWorkflow(...steps));
  const end = anEnd('succeeded', { result: Buffer.from(LIST).toString('base64') });
  driver.finish('w1', driver.assign(driver.part(jobId, 0), 'w1'), end);
  expect(resultRoomWarning(steps, undefined, driver.job(jobId).parts)).toContain('16001 items');
});
