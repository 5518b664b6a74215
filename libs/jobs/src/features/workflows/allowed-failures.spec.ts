import type { RetryJob } from '../../model/commands/commands.js';
import { countAllowedFailures } from '../../model/records/workflows/allowed-failures.js';
import type { InnerSpec, JobId, JobSpec, Step } from '../../model/records/jobs/job.js';
import { retainedUntilMs } from '../../model/records/queues/retention.js';
import { anEnd, aScheduleSpec, aSpec } from '../../testing/machine.spec-support.js';
import { anArray, aStep, aWorkflow, WorkflowDriver } from './workflows.spec-support.js';

const MAY_FAIL = { allowFailure: true } as const;
const FEEDS = ['bus', 'tram', 'ferry'];
const aJob = (changes: Partial<JobSpec>) => ({ job: aSpec(changes) as InnerSpec });
const feeds = (fetch: Partial<Step> = {}, report: Partial<Step> = {}) =>
  aWorkflow(
    aStep('fetch', {}, { items: FEEDS, ...MAY_FAIL, ...fetch }),
    aStep('report', { fetch: 'succeeded' }, report),
  );

let driver: WorkflowDriver;
beforeEach(() => (driver = new WorkflowDriver()));

const reportInput = (id: JobId) => driver.machine.partInput({ parent: id, index: 1, step: 'report' }).results;
const cancel = (jobId: JobId, part?: number) =>
  driver.command({ type: 'cancelJob', jobId, reason: '', ...(part !== undefined && { part }) });

function retry(jobId: JobId, fields: Partial<RetryJob> = {}): void {
  const reply = driver.command({ type: 'retryJob', jobId, ifRevision: undefined, ended: driver.job(jobId), ...fields });
  expect(reply.type).toBe('jobChanged');
}

/** Runs the items of the first step. Those with these indexes fail. */
function runItems(id: JobId, failed: readonly number[], result = (index: number) => `{"rows":${index}}`): JobId {
  const fetch = driver.part(id, 0);
  for (const index of FEEDS.keys())
    driver.run(fetch, index, failed.includes(index) ? 'failed' : 'succeeded', result(index));
  return id;
}

describe('a step with allowFailure', () => {
  const NEEDS = ['succeeded', 'ran', 'failed', 'finished'];
  const followers = NEEDS.map((need) => aStep(need, { a: need }));

  it('that fails lets the steps after it run, except those that need it to have run or read its result', () => {
    const reader = aStep('reader', { a: 'succeeded' }, { when: 'a.rows > 0' });
    const id = driver.submitOne(aWorkflow(aStep('a', {}, MAY_FAIL), ...followers, reader));
    driver.run(id, 0, 'failed');
    expect(driver.states(id)).toBe('running: failed ready skipped ready ready skipped');
  });

  it('with some failed items meets every kind of needs', () => {
    const id = driver.submitOne(aWorkflow(aStep('a', {}, { items: FEEDS, ...MAY_FAIL }), ...followers));
    expect(driver.states(runItems(id, [1]))).toBe('running: succeeded ready ready ready ready');
  });

  it.each<[string, (id: JobId) => unknown]>([
    ['times out', (id) => driver.finish('w1', driver.assign(driver.part(id, 0), 'w1'), anEnd('timedOut'))],
    ['is lost', (id) => driver.finish('w1', driver.assign(driver.part(id, 0), 'w1'), anEnd('lost'))],
    ['expires', () => driver.pass(1_000)],
    ['is cancelled by hand', (id) => cancel(id, 0)],
  ])('that %s does not fail the workflow, and starts no onFailure job', (_, end) => {
    const step = aStep('a', {}, { ...MAY_FAIL, ...aJob({ scheduleToStartTimeoutMs: 1_000, maxLostAttempts: 1 }) });
    const id = driver.submitOne({ ...aWorkflow(step), onFailure: aSpec() });
    end(id);
    expect([driver.job(id).state, countAllowedFailures(driver.job(id))]).toEqual(['succeeded', 1]);
    expect(driver.machine.findJobs({ states: ['ready'], queue: '' }, undefined, 1, 100).jobs).toEqual([]);
  });

  it('does not hide the failure of a step before it, and is not named as the cause of a failure', () => {
    const steps = [aStep('a', {}, MAY_FAIL), aStep('b'), aStep('c', { b: 'succeeded' }, MAY_FAIL)];
    const id = driver.submitOne(aWorkflow(...steps, aStep('d', { c: 'succeeded' })));
    driver.run(id, 0, 'failed');
    driver.run(id, 1, 'failed');
    expect(driver.states(id)).toBe('failed: failed failed cancelled cancelled');
    expect(driver.job(id).parts?.failure).toMatch(/^step b failed/);
  });

  it('that fails while its workflow is being cancelled does not make the workflow succeed', () => {
    const id = driver.submitOne(aWorkflow(aStep('a', {}, MAY_FAIL)));
    const attempt = driver.assign(driver.part(id, 0), 'w1');
    cancel(id);
    driver.finish('w1', attempt, anEnd('failed'));
    expect(driver.states(id)).toBe('cancelled: failed');
  });

  it('is refused below feature level 13', () => {
    driver = new WorkflowDriver({}, 12);
    expect(driver.command({ type: 'submitJobs', specs: [aSpec(feeds())], idempotencyKey: '' }).type).toBe('refused');
  });
});

describe('items that may fail', () => {
  it('hand on null in place of a failed item, and the outcome of each', () => {
    const id = runItems(driver.submitOne(feeds()), [1]);
    expect(reportInput(id)).toEqual({
      fetch: '[{"rows":0},null,{"rows":2}]',
      'fetch.outcomes': JSON.stringify([
        { index: 0, item: 'bus', state: 'succeeded' },
        { index: 1, item: 'tram', state: 'failed' },
        { index: 2, item: 'ferry', state: 'succeeded' },
      ]),
    });
    expect(driver.job(id).parts?.notes[0]?.reason).toBe('1 of 3 items failed: "tram" (index 1)');
  });

  it('leave their step failed if all fail, and the workflow still goes on', () => {
    const id = runItems(driver.submitOne(feeds()), [0, 1, 2]);
    expect(reportInput(id)?.['fetch']).toBe('[null,null,null]');
    driver.run(id, 1);
    expect([driver.states(id), countAllowedFailures(driver.job(id))]).toEqual(['succeeded: failed succeeded', 3]);
  });

  it('are skipped in a later loop over their results if they failed, but not if their result is null', () => {
    const id = runItems(driver.submitOne(feeds({}, { forEach: 'fetch' })), [1], (index) => (index === 0 ? 'a' : ''));
    expect(driver.states(driver.part(id, 1))).toBe('running: ready skipped ready');
  });

  it.each([
    ['fetch.1.rows > 0', 'succeeded: succeeded skipped'],
    ['fetch.2.rows > 0', 'running: succeeded ready'],
  ])('decide the condition %s only if the item that it reads has succeeded', (when, states) => {
    expect(driver.states(runItems(driver.submitOne(feeds({}, { when })), [1]))).toBe(states);
  });

  it.each([
    [[1], 'running: succeeded ready'],
    [[1, 2], 'failed: failed cancelled'],
  ])('fail the workflow only when they reach maxFailed (failed: %j)', (failed, states) => {
    expect(driver.states(runItems(driver.submitOne(feeds(aJob(anArray(0, 0, 2)))), failed))).toBe(states);
  });

  it('let the workflow go on if one of them is cancelled by hand', () => {
    const id = driver.submitOne(feeds());
    const fetch = driver.part(id, 0);
    cancel(fetch, 1);
    for (const index of [0, 2]) driver.run(fetch, index);
    expect(driver.states(id)).toBe('running: succeeded ready');
  });

  it('do not let a workflow succeed that times out while they run', () => {
    const id = driver.submitOne({
      ...aWorkflow(aStep('fetch', {}, { items: FEEDS, ...MAY_FAIL })),
      startToCloseTimeoutMs: 1_000,
    });
    driver.run(driver.part(id, 0), 0);
    driver.pass(1_000);
    expect(driver.states(id)).toBe('failed: cancelled');
  });
});

describe('a workflow that has succeeded with failures', () => {
  function runWithDeadFeed(): JobId {
    const id = runItems(driver.submitOne(feeds()), [1]);
    driver.run(id, 1);
    return id;
  }

  it('runs only the failed items and the later steps again when it is retried from the history', () => {
    const id = runWithDeadFeed();
    expect(driver.machine.job(id)).toBeUndefined();
    retry(id);
    expect(driver.states(driver.part(id, 0))).toBe('running: succeeded ready succeeded');
    driver.run(driver.part(id, 0), 1, 'succeeded', '7');
    expect(reportInput(id)?.['fetch']).toBe('[{"rows":0},7,{"rows":2}]');
    driver.run(id, 1);
    expect([driver.job(id).state, countAllowedFailures(driver.job(id))]).toEqual(['succeeded', 0]);
  });

  it('keeps its items for a retry even if they are too large for a step that has wholly succeeded', () => {
    const id = runItems(driver.submitOne(feeds({ items: [...FEEDS, 'cable car'] })), [], () => 'x'.repeat(60_000));
    driver.run(driver.part(id, 0), 3, 'failed');
    driver.run(id, 1);
    retry(id);
    expect(driver.states(driver.part(id, 0))).toBe('running: succeeded succeeded succeeded ready');
  });

  it('retries only its failed item even if the results of the others take most of the room for results', () => {
    const results = Array.from({ length: 20 }, (_, index) => `${index}, "${'x'.repeat(60_000)}]`);
    const id = driver.submitOne(feeds({ items: [...results.keys(), 'dead'].map(String) }));
    for (const [index, result] of results.entries()) driver.run(driver.part(id, 0), index, 'succeeded', result);
    driver.run(driver.part(id, 0), 20, 'failed');
    driver.run(id, 1);
    retry(id);
    driver.run(driver.part(id, 0), 20, 'succeeded', '7');
    expect(driver.states(id)).toBe('running: succeeded ready');
    expect(reportInput(id)?.['fetch']).toBe(JSON.stringify([...results, 7]));
  });

  it('keeps the steps without failures in a retry', () => {
    const id = driver.submitOne(aWorkflow(aStep('fetch', {}, { items: FEEDS, ...MAY_FAIL }), aStep('mail')));
    driver.run(runItems(id, [1]), 1);
    retry(id);
    expect(driver.states(id)).toBe('running: running succeeded');
  });

  it('is kept as long as a failed job', () => {
    const job = driver.job(runWithDeadFeed());
    const retentions = new Map([['default', { keepSucceededMs: 60_000, keepFailedMs: 900_000 }]]);
    expect(retainedUntilMs(job, retentions, () => undefined)).toBe((job.finishedAtMs ?? 0) + 900_000);
  });
});

it('the retry of one item also runs the items that were cancelled with their workflow, instead of going on without', () => {
  const id = driver.submitOne(feeds());
  driver.run(driver.part(id, 0), 0, 'failed');
  cancel(id);
  retry(id, { part: 0, item: 0 });
  expect(driver.states(driver.part(id, 0))).toBe('running: ready ready ready');
});

it('a run with allowed failures raises only the alert allowedFailure, which the retry of its items resolves', () => {
  const notification = {
    to: ['mailto:a'],
    on: ['failed', 'allowedFailure'],
    queue: '',
    schedule: '',
    labels: {},
  } as const;
  driver.command({ type: 'setNotification', name: 'ops', notification, keepsKey: true });
  driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec({ job: aSpec(feeds()) }), paused: false });
  driver.command({ type: 'triggerSchedule', scheduleId: 's' });
  const id = driver.machine.schedule('s')?.ledger.at(-1)?.jobId as JobId;
  const messages = () =>
    driver.machine.notifications.outbox().map((it) => `${it.incident.subject.trouble} ${it.phase}`);
  driver.run(runItems(id, [1]), 1);
  expect(messages()).toEqual(['allowedFailure began']);
  expect(driver.machine.schedule('s')?.results?.lastResult).toMatchObject({ state: 'succeeded', allowedFailures: 1 });

  retry(id);
  driver.run(driver.part(id, 0), 1);
  driver.run(id, 1);
  expect(messages()).toEqual(['allowedFailure began', 'allowedFailure over']);
});
