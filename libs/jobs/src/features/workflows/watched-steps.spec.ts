import { aStep, aWorkflow, WorkflowDriver } from './workflows.spec-support.js';

const WORKFLOW = aWorkflow(
  aStep('a'),
  aStep('b'),
  aStep('watcher', { a: 'watched', b: 'succeeded' }),
  aStep('last', { watcher: 'succeeded' }),
);

it('the failure of a watched step starts its dependent at once, and the steps after it follow', () => {
  const driver = new WorkflowDriver();
  const flow = driver.submitOne(WORKFLOW);
  driver.run(flow, 0, 'failed');
  expect(driver.states(flow)).toBe('running: failed ready ready waiting');
  driver.run(flow, 2);
  driver.run(flow, 3);
  driver.run(flow, 1);
  expect(driver.states(flow)).toBe('failed: failed succeeded succeeded succeeded');
});

it('the failure of a watched step starts its dependent although another need has failed', () => {
  const driver = new WorkflowDriver();
  const flow = driver.submitOne(WORKFLOW);
  driver.run(flow, 1, 'failed');
  driver.run(flow, 0, 'failed');
  expect(driver.states(flow)).toBe('running: failed failed ready waiting');
});

it('a step waits for its other needs if its watched step succeeds', () => {
  const driver = new WorkflowDriver();
  const flow = driver.submitOne(WORKFLOW);
  driver.run(flow, 0);
  expect(driver.states(flow)).toBe('running: succeeded ready waiting waiting');
  driver.run(flow, 1);
  expect(driver.states(flow)).toBe('running: succeeded succeeded ready waiting');
});

it('a step is cancelled if its watched step is cancelled', () => {
  const driver = new WorkflowDriver();
  const flow = driver.submitOne(WORKFLOW);
  driver.command({ type: 'cancelJob', jobId: driver.part(flow, 0), reason: '' });
  driver.run(flow, 1);
  expect(driver.states(flow)).toBe('failed: cancelled succeeded cancelled cancelled');
});

it('a workflow with a watched step is refused below feature level 16', () => {
  expect(() => new WorkflowDriver({}, 15).submitOne(WORKFLOW)).toThrow(/level/i);
});
