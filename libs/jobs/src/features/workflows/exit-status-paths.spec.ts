import type { Step } from '../../model/records/jobs/job.js';
import { aNestedStep, NestingDriver } from './nested.spec-support.js';
import { aStep, aWorkflow } from './workflows.spec-support.js';

const MAY_FAIL = aStep('a', {}, { allowFailure: true });
const FAILS_WITH_ADVICE = { state: 'failed', reason: expect.stringContaining('write needs: {a: failed}') as unknown };

/** Runs the producer's jobs, of which those in `failing` fail, and returns what was decided about a step with `when`. */
function decide(producer: Step, when: string, failing: readonly string[], result = '{}', level?: number) {
  const driver = new NestingDriver({}, level);
  const id = driver.submitOne(aWorkflow(producer, aStep('b', { a: 'finished' }, { when })));
  for (let [name] = driver.readyNames(); name !== undefined && name !== 'b'; [name] = driver.readyNames()) {
    driver.runStep(name, failing.includes(name) ? 'failed' : 'succeeded', result);
  }
  const reason = driver.job(id).parts?.notes.find(({ index }) => index === 1)?.reason;
  return { state: driver.states(id).split(' ')[2], reason };
}

it.each(['exitCode', 'exit_code', 'exit-status', 'ExitCode', 'returncode', 'retcode', 'rc', 'exit'])(
  'a condition on a.%s fails if a has failed, or if its result lacks that field',
  (field) => {
    expect(decide(MAY_FAIL, `a.${field} == 3`, ['a'])).toEqual(FAILS_WITH_ADVICE);
    expect(decide(aStep('a'), `not a.${field} == 0`, ['a'])).toEqual(FAILS_WITH_ADVICE);
    expect(decide(MAY_FAIL, `a.${field} == 3`, [])).toEqual(FAILS_WITH_ADVICE);
  },
);

it('a condition on the exit status of a failed item fails', () => {
  const producer = { ...MAY_FAIL, items: ['x', 'y'] };
  expect(decide(producer, 'a.1.exitCode == 3', ['a.1'])).toEqual(FAILS_WITH_ADVICE);
  expect(decide(producer, 'a.0.exitCode == 3', ['a.1'], '{"exitCode": 3}').state).toBe('ready');
});

it('a condition on the exit status of a nested workflow fails if the step that it returns has failed', () => {
  const producer = aNestedStep('a', [aStep('inner', {}, { allowFailure: true })], { result: 'inner' });
  expect(decide(producer, 'a.exitCode == 3', ['a.inner'])).toEqual(FAILS_WITH_ADVICE);
});

it('a result that has a field exitCode is compared like any other', () => {
  expect(decide(MAY_FAIL, 'a.exitCode == 3', [], '{"exitCode": 3}').state).toBe('ready');
  expect(decide(MAY_FAIL, 'a.exitCode == 3', [], '{"exitCode": 0}').state).toBe('skipped');
});

it('a condition on the exit status of a skipped step skips its step', () => {
  const driver = new NestingDriver();
  const skipped = aStep('a', { first: 'failed' });
  const reader = aStep('b', { a: 'succeeded' }, { when: 'a.exitCode == 3' });
  const id = driver.submitOne(aWorkflow(aStep('first'), skipped, reader));
  driver.runAll();
  expect(driver.states(id)).toBe('succeeded: succeeded skipped skipped');
});

it('a condition on another field of a failed step skips its step', () => {
  expect(decide(MAY_FAIL, 'a.rows == 3', ['a']).state).toBe('skipped');
});

it('at level 18, a condition on the exit status of a failed step skips its step', () => {
  expect(decide(MAY_FAIL, 'a.exitCode == 3', ['a'], '{}', 18).state).toBe('skipped');
});
