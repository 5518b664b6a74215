import type { Step } from '../../model/records/jobs/job.js';
import { conditionWarnings } from './condition-warnings.js';
import { aStep, aWorkflow, WorkflowDriver } from './workflows.spec-support.js';

/** Finishes the step `a` with `result`, and returns the warning of a step with this condition. */
function warningOf(when: string, result: string): string | undefined {
  const driver = new WorkflowDriver({}, 10);
  const steps: Step[] = [aStep('a'), aStep('b', { a: 'succeeded' }, { when })];
  const id = driver.submitOne(aWorkflow(...steps));
  driver.run(id, 0, 'succeeded', result);
  const { parts } = driver.job(id);
  return parts && conditionWarnings(parts, steps, undefined).get(1);
}

it.each([
  ['a == true', 'True\n', /^a is "True", .*upper and lower case, so the step was skipped: .*compare with "True"$/],
  ['a.ok == True', '{"ok": true}', /^a.ok is true, .*upper and lower case/],
  ['a.env == prod', '{"env": "prod\\n"}', /^a.env is "prod\\n", .*white space/],
  ['a == prod', "'prod'", /quotes/],
  ['a == prod', "b'prod'", /quotes/],
  ['a == true', '1', /another way to write true/],
  ['a == yes', 'true', /another way to write yes/],
  ['a == null', 'None', /another way to write null/],
  ['a == "7"', '7.0', /the same number/],
  ['a == true', 'checking\ntrue', /other lines/],
  ['a == true', '{"ok": true}', /is a mapping.*a\.NAME/],
  ['a == true', '[true]', /is a list.*a\.0/],
  ['a == true', '', /has written no result.*\$SYNOD_RESULT/],
  ['a.n > 0 and a.ok == true', '{"n": 1, "ok": "TRUE"}', /^a.ok is "TRUE"/],
  ['a != true', 'True', /so the step was not skipped/],
  ['not a == true', 'True', /so the step was not skipped/],
  ['a.ok == true', '{"OK": true}', /^a.ok is missing in {"OK": true}: .*case/],
  ['a.ok == true', "{'ok': True}", /json\.dumps/],
  ['a.ok == true', '', /\$SYNOD_RESULT/],
])('the condition %s gets a warning for the result %j', (when, result, warning) => {
  expect(warningOf(when, result)).toMatch(warning);
});

it.each([
  ['a == true', 'true'],
  ['a == true', 'false'],
  ['a == true', 'False'],
  ['a == heads', 'tails'],
  ['a == 7', '7.0'],
  ['a == 1', '0'],
  ['a != skip', ''],
  ['a.error != null', '{"error": {"code": 1}}'],
  ['a == true or a == True', 'True'],
  ['a.n > 0 and a.ok == true', '{"n": 0, "ok": "True"}'],
])('the condition %s gets no warning for the result %j, because no near miss decided it', (when, result) => {
  expect(warningOf(when, result)).toBeUndefined();
});
