import type { Step } from '../../model/records/jobs/job.js';
import { anHttpTask, aSpec } from '../../testing/machine.spec-support.js';
import { aNestedStep, NestingDriver } from './nested.spec-support.js';
import { aStep, aWorkflow } from './workflows.spec-support.js';

const COMMAND = aStep('a', {}, { allowFailure: true });
const REQUEST = { ...COMMAND, job: aSpec({ task: anHttpTask() }) };

/** Runs a workflow in which the job `failing` fails, and returns how a step with the condition `when` has ended. */
function stateAfterFailure(producer: Step, when: string, failing = 'a', level?: number): string | undefined {
  const driver = new NestingDriver({}, level);
  const id = driver.submitOne(aWorkflow(producer, aStep('b', { a: 'finished' }, { when })));
  driver.runAll(failing);
  return driver.states(id).split(' ')[2];
}

it.each([
  ['a.status == 200', 'skipped'],
  ['a.status < 400', 'skipped'],
  ['a.status >= 200 and a.status < 300', 'skipped'],
  ['a.body.status != 200', 'skipped'],
  ['a.status != 200', 'succeeded'],
  ['not a.status == 200', 'succeeded'],
  ['a.status >= 400', 'succeeded'],
  ['a.status == 404', 'failed'],
  ['a.status != 404', 'failed'],
  ['a.status == 304', 'failed'],
  ['a.status >= 500', 'failed'],
  ['a.status == failed', 'failed'],
])('after a request has failed, a step with the condition %s ends as %s', (when, state) => {
  expect(stateAfterFailure(REQUEST, when)).toBe(state);
  expect(stateAfterFailure(REQUEST, when, 'a', 18)).toBe('skipped');
});

it('a request that has failed did not get a status that it expects', () => {
  const job = aSpec({ task: anHttpTask({ expectedStatuses: [{ from: 200, to: 599 }] }) });
  expect(stateAfterFailure({ ...REQUEST, job }, 'a.status == 404')).toBe('skipped');
  expect(stateAfterFailure({ ...REQUEST, job }, 'a.status != 404')).toBe('succeeded');
});

it('the status of a failed request counts as an error also in an item, and in a nested workflow that returns it', () => {
  expect(stateAfterFailure({ ...REQUEST, items: ['x', 'y'] }, 'a.1.status != 200', 'a.1')).toBe('succeeded');
  const nested = aNestedStep('a', [{ ...REQUEST, name: 'inner' }], { result: 'inner' });
  expect(stateAfterFailure(nested, 'a.status == 404', 'a.inner')).toBe('failed');
});

it.each([
  ['a.status == succeeded', 'skipped'],
  ['a.status != empty', 'skipped'],
  ['a.status != 200', 'skipped'],
  ['a.check == failed', 'skipped'],
  ['a.result != success', 'succeeded'],
  ['a.status == failed', 'failed'],
  ['a.phase == "Failed"', 'failed'],
  ['a == failed', 'failed'],
])('after a command has failed, a step with the condition %s ends as %s', (when, state) => {
  expect(stateAfterFailure(COMMAND, when)).toBe(state);
});

it('a condition on the status of a request that was skipped skips its step', () => {
  const driver = new NestingDriver();
  const reader = aStep('b', { a: 'succeeded' }, { when: 'a.status != 200' });
  const id = driver.submitOne(aWorkflow(aStep('first'), { ...REQUEST, needs: { first: 'failed' } }, reader));
  driver.runAll();
  expect(driver.states(id)).toBe('succeeded: succeeded skipped skipped');
});
