import type { JobSpec } from '../../model/records/jobs/job.js';
import { aSpec, refused } from '../../testing/machine.spec-support.js';
import { aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';

type Labels = JobSpec['labels'];

const REUSED = refused({ code: 'idempotencyKeyReused', idempotencyKey: 'key' });

function trace(digit: string): Labels {
  return {
    traceparent: `00-${digit.repeat(32)}-${digit.repeat(16)}-01`,
    tracestate: `vendor=${digit}`,
    baggage: `request=${digit}`,
    'sentry-trace': `${digit.repeat(32)}-${digit.repeat(16)}`,
  };
}

const submit = (driver: WorkflowDriver, ...specs: readonly JobSpec[]) =>
  driver.command({ type: 'submitJobs', specs, idempotencyKey: 'key' });

describe('a repeated idempotency key', () => {
  it.each<[string, (labels: Labels) => JobSpec[]]>([
    ['a job', (labels) => [aSpec({ labels: { ...labels, team: 'red' } })]],
    ['a batch', (labels) => [aSpec(), aSpec({ labels })]],
    ['a step', (labels) => [aSpec(aWorkflow(aStep('a', {}, { job: aSpec({ labels }) })))]],
    ['an on-failure job', (labels) => [aSpec({ onFailure: aSpec({ labels }) })]],
  ])('matches from another trace, and from none, for %s', (_what, specsWith) => {
    const driver = new WorkflowDriver();
    const first = submit(driver, ...specsWith(trace('a')));
    expect(first).toMatchObject({ type: 'jobsSubmitted', replayed: false });
    expect(submit(driver, ...specsWith(trace('b')))).toEqual({ ...first, replayed: true });
    expect(submit(driver, ...specsWith({}))).toEqual({ ...first, replayed: true });
    expect(submit(driver, ...specsWith({ ...trace('a'), other: 'label' }))).toEqual(REUSED);
  });

  it.each([
    ['without trace context', {}, trace('b')],
    ['with trace context', trace('a'), trace('a')],
  ])('matches a key that was stored at level 12 %s', (_how, stored, repeated) => {
    const driver = new WorkflowDriver({}, 12);
    const first = submit(driver, aSpec({ labels: stored }));
    // A log of level 12 must replay as it was decided.
    expect(submit(driver, aSpec({ labels: trace('b') }))).toEqual(REUSED);
    driver.raiseLevel();
    expect(submit(driver, aSpec({ labels: stored }))).toEqual({ ...first, replayed: true });
    expect(submit(driver, aSpec({ labels: repeated }))).toEqual({ ...first, replayed: true });
  });
});

describe('a repeated idempotency key with another limit key', () => {
  const contextFreeHash = { specsHashA: 3, specsHashB: 4 };

  it('is refused if the limit keys are not inherited', () => {
    const driver = new WorkflowDriver();
    submit(driver, aSpec({ limitKey: 'acme' }));
    expect(submit(driver, aSpec({ limitKey: 'globex' }))).toEqual(REUSED);
    expect(submit(driver, aSpec())).toEqual(REUSED);
  });

  it('matches if the hashes without inherited limit keys are equal', () => {
    const driver = new WorkflowDriver();
    const send = (limitKey: string, hash = contextFreeHash) =>
      driver.command({ type: 'submitJobs', specs: [aSpec({ limitKey })], idempotencyKey: 'k', contextFreeHash: hash });
    const first = send('acme');
    expect(send('globex')).toEqual({ ...first, replayed: true });
    expect(send('acme', { specsHashA: 5, specsHashB: 6 })).toMatchObject({ refusal: { code: 'idempotencyKeyReused' } });
  });
});
