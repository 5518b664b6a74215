import type { RetryJob } from '../../model/commands/commands.js';
import { aSpec, refused } from '../../testing/machine.spec-support.js';
import type { InnerSpec, JobId, JobSpec, Step } from '../../model/records/jobs/job.js';
import { anArray, aStep, aWorkflow, aWorkflowWorker, WorkflowDriver } from './workflows.spec-support.js';

const ITEMS = ['a', 'b', 'c'];
const aJob = (changes: Partial<JobSpec>) => ({ job: aSpec(changes) as InnerSpec });
const mailing = (send: Partial<Step> = { items: ITEMS }) =>
  aWorkflow(aStep('list'), aStep('send', { list: 'succeeded' }, send), aStep('report', { send: 'succeeded' }));
const SEND = 1;

let driver: WorkflowDriver;
beforeEach(() => (driver = new WorkflowDriver()));

function retry(jobId: JobId, fields: Partial<RetryJob> = {}) {
  return driver.command({ type: 'retryJob', jobId, ifRevision: undefined, ...fields });
}

/** Runs the mailing until the items with these indexes have failed, and the others have succeeded. */
function runMailing(failed: readonly number[], workflow = mailing()): JobId {
  const id = driver.submitOne(workflow);
  driver.run(id, 0, 'succeeded', JSON.stringify(ITEMS));
  const send = driver.part(id, SEND);
  for (const index of ITEMS.keys())
    driver.run(send, index, failed.includes(index) ? 'failed' : 'succeeded', `${index}`);
  return id;
}

const itemStates = (id: JobId): string => driver.states(driver.part(id, SEND));

describe('the retry of a step with items', () => {
  it.each([
    ['listed items', { items: ITEMS }],
    ['items from a result', { forEach: 'list' }],
    ['array tasks', aJob(anArray(3, 0, 2))],
  ])('runs only the failed ones of its %s, and hands on the results of all', (_, send) => {
    const id = runMailing([1], mailing(send));
    retry(id);
    expect(itemStates(id)).toBe('running: succeeded ready succeeded');
    driver.run(driver.part(id, SEND), 1, 'succeeded', '10');
    expect(driver.machine.partInput({ parent: id, index: 2, step: 'report' }).results?.['send']).toBe('[0,10,2]');
  });

  it.each([
    ['a redrive', () => driver.command({ type: 'redriveQueue', queue: 'default', limit: 9 })],
    ['a retry of the step with failedItemsOnly', (id: JobId) => retry(id, { part: SEND, failedItemsOnly: true })],
  ])('leaves out what succeeded in %s too', (_, retryIt) => {
    const id = runMailing([0, 2]);
    retryIt(id);
    expect(itemStates(id)).toBe('running: ready succeeded ready');
  });

  it('runs the items that a cancellation kept from running, also when the workflow has left the state', () => {
    const id = driver.submitOne(mailing({ items: ITEMS, ...aJob(anArray(0, 1)) }));
    driver.run(id, 0);
    driver.run(driver.part(id, SEND), 0);
    driver.command({ type: 'cancelJob', jobId: id, reason: '' });
    expect(driver.machine.job(id)).toBeUndefined();
    retry(id, { ended: driver.job(id) });
    expect(itemStates(id)).toBe('running: succeeded ready waiting');
  });

  it('runs a broadcast only on the worker where it failed', () => {
    driver.open(aWorkflowWorker('w0'));
    const id = driver.submitOne(aWorkflow(aStep('all', {}, aJob({ broadcast: true }))));
    const step = driver.part(id, 0);
    driver.finish('w0', driver.assign(driver.part(step, 0), 'w0'));
    driver.run(step, 1, 'failed');
    retry(id);
    driver.run(driver.part(id, 0), 1);
    expect(driver.states(id)).toBe('succeeded: succeeded');
  });

  it('runs single items, whatever their outcome was and despite maxFailed', () => {
    const id = runMailing([1, 2], mailing({ items: ITEMS, ...aJob(anArray(0, 0, 2)) }));
    retry(id, { part: SEND, item: 0 });
    expect(itemStates(id)).toBe('running: ready failed failed');
    driver.run(driver.part(id, SEND), 0);
    retry(id, { part: SEND, item: 2 });
    driver.run(driver.part(id, SEND), 2);
    retry(id);
    expect(itemStates(id)).toBe('running: succeeded ready succeeded');
  });

  it('refuses an item that the step does not have', () => {
    expect(retry(runMailing([1]), { part: SEND, item: 3 })).toMatchObject({ refusal: { code: 'jobStateUnfit' } });
  });

  it('runs all items if it names the step', () => {
    const id = runMailing([1]);
    retry(id, { part: SEND });
    expect(itemStates(id)).toBe('running: ready ready ready');
  });

  it('runs all items if a step upstream runs again', () => {
    const id = runMailing([1], mailing({ forEach: 'list' }));
    retry(id, { part: 0, failedItemsOnly: true });
    driver.run(id, 0, 'succeeded', '["x", "y", "z"]');
    expect(itemStates(id)).toBe('running: ready ready ready');
  });
});

describe('a retried child job continues the attempts of the job before it', () => {
  const nextAttempt = (parent: JobId, index: number) => driver.assign(driver.part(parent, index), 'w1').attempt;

  it.each([
    ['a step', aWorkflow(aStep('a'))],
    ['an array task', anArray(1)],
  ])('as %s, even if a retry in between ran nothing', (_, spec) => {
    const id = driver.submitOne(spec);
    const first = driver.part(id, 0);
    driver.run(id, 0, 'failed');
    retry(id);
    driver.command({ type: 'cancelJob', jobId: id, reason: '' });
    retry(id);
    expect(driver.job(driver.part(id, 0)).part?.previous).toEqual({ jobId: first, lastAttempt: 1 });
    expect(nextAttempt(id, 0)).toBe(2);
  });

  it('as an item', () => {
    const id = runMailing([1]);
    retry(id, { part: SEND });
    expect([0, 1].map((index) => nextAttempt(driver.part(id, SEND), index))).toEqual([2, 2]);
  });

  it('as a failed task of a large array, which remembers nothing of tasks that succeeded', () => {
    const id = driver.submitOne(anArray(20_000, 2, 1));
    driver.run(id, 0);
    driver.run(id, 1, 'failed');
    expect(driver.job(id).parts?.notes).toMatchObject([{ index: 1 }]);
    retry(id);
    expect([1, 2].map((index) => nextAttempt(id, index))).toEqual([2, 1]);
  });
});

describe('a retry with a corrected workflow', () => {
  it('runs the corrected step for the failed items, with the corrected timeout', () => {
    const id = runMailing([1]);
    const corrected = aSpec({ ...mailing({ items: ITEMS, ...aJob({ priority: 7 }) }), startToCloseTimeoutMs: 500 });
    retry(id, { corrected });
    expect(itemStates(id)).toBe('running: succeeded ready succeeded');
    expect(driver.job(driver.part(driver.part(id, SEND), 1)).spec.priority).toBe(7);
    driver.pass(500);
    expect(driver.job(id).state).toBe('failed');
  });

  it('does not take the outcomes of old items for those of new ones', () => {
    const id = runMailing([1]);
    retry(id, { corrected: aSpec(mailing({ items: ['x', 'y', 'z'] })) });
    expect(itemStates(id)).toBe('running: ready ready ready');
  });

  it.each([
    ['another step', aSpec(aWorkflow(aStep('list'), aStep('send', { list: 'succeeded' })))],
    ['other dependencies', aSpec(aWorkflow(aStep('list'), aStep('send'), aStep('report', { send: 'succeeded' })))],
    ['another queue', aSpec({ ...mailing(), queue: 'other' })],
  ])('is refused with %s', (_, corrected) => {
    const id = runMailing([1]);
    expect(retry(id, { corrected })).toEqual(refused({ code: 'jobStateUnfit', jobId: id, state: 'failed' }));
  });

  it("needs a token for the corrected steps' queues, is audited, and makes its author the submitter", () => {
    const id = runMailing([1]);
    const token = {
      tokenId: 't',
      name: '',
      hash: '',
      role: 'operator',
      queues: ['default'],
      expiresAtMs: 2 ** 50,
    } as const;
    driver.command({ type: 'createToken', token });
    const retryIn = (queue: string) => {
      const corrected = aSpec(mailing({ items: ITEMS, ...aJob({ queue }) }));
      const command = { type: 'retryJob', jobId: id, ifRevision: undefined, corrected } as const;
      const caller = { tokenId: 't', address: '', trusted: false };
      return driver.apply(driver.envelope(command, { principal: 'bob', caller })).replies[0];
    };
    expect(retryIn('prod')).toEqual(refused({ code: 'wrongQueue', queue: 'prod' }));
    retryIn('default');
    expect(driver.job(driver.part(id, SEND)).principal).toBe('bob');
    expect(JSON.stringify([...driver.machine.records()])).toContain('with a corrected workflow');
  });
});

describe('a retry with extra steps', () => {
  it('starts those steps afresh, beside the steps that it retries anyway', () => {
    const id = driver.submitOne(aWorkflow(aStep('a'), aStep('b', {}, { items: ['x', 'y'] }), aStep('c'), aStep('d')));
    const items = driver.part(id, 1);
    driver.run(id, 0);
    driver.run(items, 0);
    driver.run(items, 1, 'failed');
    driver.run(id, 2, 'failed');
    driver.run(id, 3);
    retry(id, { extraSteps: [0, 1] });
    expect(driver.states(id)).toBe('running: ready running ready succeeded');
    expect(driver.states(driver.part(id, 1))).toBe('running: ready ready');
  });

  it('is refused for a step that the workflow does not have', () => {
    expect(retry(runMailing([1]), { extraSteps: [3] })).toMatchObject({ refusal: { code: 'jobStateUnfit' } });
  });
});

describe('at feature level 9', () => {
  beforeEach(() => (driver = new WorkflowDriver({}, 9)));

  it('a retry runs all items, and the state holds nothing that the first 0.2 release cannot read', () => {
    const id = runMailing([1]);
    expect(JSON.stringify(driver.job(id))).not.toMatch(/lastRun|tasks/);
    retry(id);
    expect(itemStates(id)).toBe('running: ready ready ready');
    expect(driver.job(driver.part(id, SEND)).part?.previous).toBeUndefined();
  });

  it.each<Partial<RetryJob>>([
    { part: SEND, item: 0 },
    { part: SEND, failedItemsOnly: true },
    { corrected: aSpec(mailing()) },
  ])('the new fields of a retry are refused (%#)', (fields) => {
    expect(retry(runMailing([1]), fields)).toEqual(refused({ code: 'featureLevelTooLow', needed: 10, level: 9 }));
  });
});
