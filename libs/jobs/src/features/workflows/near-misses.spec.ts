import { ChildStates } from '../../model/records/workflows/child-states.js';
import { aStep, aWorkflow, WorkflowDriver } from './workflows.spec-support.js';

/** Finishes the step `a` with `result`, and returns the state of a step with this condition. */
function stateAfter(when: string, result: string, featureLevel = 19): string | undefined {
  const driver = new WorkflowDriver({}, featureLevel);
  const id = driver.submitOne(aWorkflow(aStep('a'), aStep('b', { a: 'succeeded' }, { when })));
  driver.run(id, 0, 'succeeded', result);
  const { parts } = driver.job(id);
  return parts && new ChildStates(parts.size, parts.states).get(1);
}

it.each([
  ['a == true', 'True\n'],
  ['a != true', 'True'],
  ['not a == true', 't'],
  ['a.env == prod', '{"env": "prod\\n"}'],
  ['a == prod', "b'prod'"],
  ['a == true', 'checking\ntrue'],
  ['a == 0', '[]'],
  ['a.n > 0 and a.ok == true', '{"n": 1, "ok": "TRUE"}'],
  ['a.x == true and a.y == true', '{"x": "True", "y": "True"}'],
])('the condition %s fails its step for the result %j, because a near miss would decide it', (when, result) => {
  expect(stateAfter(when, result)).toBe('failed');
  expect(stateAfter(when, result, 18)).not.toBe('failed');
});

it.each([
  ['a == true', 'False', 'skipped'],
  ['a == "true"', 'True', 'skipped'],
  ['a == true or a == True', 'True', 'ready'],
  ['a.n > 0 and a.ok == true', '{"n": 0, "ok": "True"}', 'skipped'],
  ['a.ok == true and a.n > 0', '{"n": 0, "ok": "True"}', 'skipped'],
  ['a.mode != null', '{"mode": "none"}', 'ready'],
  ['a == 7', '7.0', 'ready'],
  ['a == changed', '', 'skipped'],
  ['a == null', '', 'ready'],
  ['a == ""', '', 'ready'],
  ['a != ""', '', 'skipped'],
  ['a.name == ""', '{"name": null}', 'skipped'],
])('the condition %s is taken as written for the result %j, so its step is %s', (when, result, state) => {
  expect(stateAfter(when, result)).toBe(state);
});
