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

describe('a repeated idempotency key with other limit keys', () => {
  it.each<[string, (key: Pick<JobSpec, 'limitKey'>) => JobSpec[]]>([
    ['a job', (key) => [aSpec(key)]],
    ['a traced batch', (key) => [aSpec({ limitKey: 'own' }), aSpec({ labels: trace('a'), ...key })]],
    ['a step', (key) => [aSpec(aWorkflow(aStep('a', {}, { job: aSpec(key) })))]],
    ['an on-failure job', (key) => [aSpec({ onFailure: aSpec(key) })]],
  ])('matches with another limit key, and with none, for %s', (_what, specsWith) => {
    const driver = new WorkflowDriver();
    const first = submit(driver, ...specsWith({ limitKey: 'acme' }));
    expect(first).toMatchObject({ type: 'jobsSubmitted', replayed: false });
    expect(submit(driver, ...specsWith({ limitKey: 'globex' }))).toEqual({ ...first, replayed: true });
    expect(submit(driver, ...specsWith({}))).toEqual({ ...first, replayed: true });
    expect(submit(driver, ...specsWith({ limitKey: 'acme' }).map((spec) => ({ ...spec, priority: 1 })))).toEqual(
      REUSED,
    );
  });

  it.each([
    ['without a limit key', {}],
    ['with the same limit key', { limitKey: 'acme' }],
  ])('matches a key that was stored at level 18 %s', (_how, stored) => {
    const driver = new WorkflowDriver({}, 18);
    const first = submit(driver, aSpec({ ...stored, labels: trace('a') }));
    // A log of level 18 must replay as it was decided.
    expect(submit(driver, aSpec({ limitKey: 'globex' }))).toEqual(REUSED);
    driver.raiseLevel();
    expect(submit(driver, aSpec({ limitKey: 'acme', labels: trace('b') }))).toEqual({ ...first, replayed: true });
  });
});
