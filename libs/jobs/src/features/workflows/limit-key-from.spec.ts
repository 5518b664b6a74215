import type { JobId, JobSpec, Step } from '../../model/records/jobs/job.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import type { QueueSettings } from '../../model/records/queues/queue.js';
import { ON_REQUEST_TIMING } from '../../model/records/schedules/schedule.js';
import { withInputs } from '../../services/parameters/run-inputs.js';
import { featureLabels } from '../../services/placement/worker-features.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import { anEnd, aScheduleSpec, aSpec, aWorker, Driver, refused } from '../../testing/machine.spec-support.js';
import { RETRY_INTERVAL_MS } from './create-children.js';
import { aNestedStep, NestingDriver } from './nested.spec-support.js';
import { anArray, aStep, aWorkflow } from './workflows.spec-support.js';

const FROM_ACCOUNT = { limitKeyFrom: 'params.account' };
const ACCOUNT = { name: 'account', type: 'string' } as const;

let driver: NestingDriver;

beforeEach(() => {
  driver = new NestingDriver();
  driver.open(aWorker('w1', { capacity: 100, labels: { [CHILD_JOBS_LABEL]: '', ...featureLabels(['params']) } }));
});

function submitFor(account: string, spec: Partial<JobSpec>): JobId {
  return driver.submitOne(withInputs(aSpec(spec), { params: [{ ...ACCOUNT, value: account }] }));
}

function aLoop(items: readonly string[], job: Partial<JobSpec> = {}): Step {
  return aStep('each', {}, { items, job: aSpec({ limitKeyFrom: 'item', ...job }) });
}

/** Returns the keys of the ready jobs, by the jobs' names. */
function readyKeys(): Record<string, string | undefined> {
  return Object.fromEntries([...driver.runnable()].map(([name, { spec }]) => [name, spec.limitKey]));
}

function setQueue(changes: Partial<QueueSettings>): void {
  const settings = { ...NO_QUEUE_SETTINGS, ...changes };
  driver.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
}

function pauseKey(limitKey: string, paused = true): void {
  driver.command({ type: 'pauseQueueKey', queue: 'default', limitKey, paused, reason: '' });
}

describe('a key from a parameter', () => {
  it('reaches a step, the items of a step and the tasks of an array, and no other step', () => {
    const job = aSpec(FROM_ACCOUNT);
    const array = aSpec({ ...FROM_ACCOUNT, ...anArray(1) });
    const steps = [aStep('a', {}, { job }), aStep('b', {}, { job, items: ['x'] }), aStep('c', {}, { job: array })];
    submitFor('acme', aWorkflow(...steps, aStep('d')));
    expect(readyKeys()).toEqual({ a: 'acme', 'b.0': 'acme', 'c.0': 'acme', d: undefined });
  });

  it("reaches each run of a schedule's single job, and its on-failure job", () => {
    const job = aSpec({ ...FROM_ACCOUNT, onFailure: aSpec(FROM_ACCOUNT) });
    const params = [{ ...ACCOUNT, default: 'own' }];
    const spec = aScheduleSpec({ timing: ON_REQUEST_TIMING, overlap: 'allowAll', job, params });
    driver.command({ type: 'setSchedule', scheduleId: 's', spec, paused: false });
    driver.command({ type: 'triggerSchedule', scheduleId: 's' });
    driver.command({ type: 'triggerSchedule', scheduleId: 's', params: { account: 'acme' } });
    const runs = driver.machine.scheduleJobs('s').active;
    expect(runs.map((jobId) => driver.job(jobId).spec.limitKey)).toEqual(['own', 'acme']);

    const events = driver.eventsOf(() => driver.finish('w1', driver.assign(runs[1] ?? '', 'w1'), anEnd('failed')));
    const followUps = events.flatMap((event) => (event.type === 'jobSubmitted' ? [driver.job(event.jobId)] : []));
    expect(followUps.map(({ spec }) => spec.limitKey)).toEqual(['acme']);
  });

  it('follows the other value that the copy of a run gets', () => {
    const { spec } = driver.job(submitFor('acme', FROM_ACCOUNT));
    expect(withInputs(spec, { params: [{ ...ACCOUNT, value: 'other' }] }).limitKey).toBe('other');
  });

  it("leaves a stored schedule's limitKey as it is, although it names a parameter", () => {
    const job = aSpec(aWorkflow(aStep('a', {}, { job: aSpec({ limitKey: 'params.account' }) })));
    const spec = aScheduleSpec({ timing: ON_REQUEST_TIMING, job, params: [{ ...ACCOUNT, default: 'own' }] });
    driver.command({ type: 'setSchedule', scheduleId: 's', spec, paused: false });
    driver.command({ type: 'triggerSchedule', scheduleId: 's' });
    expect(readyKeys()).toEqual({ a: 'params.account' });
  });

  it('is that of the nearest workflow, and fails the inner step if it is no key', () => {
    const inner = [aStep('load', {}, { job: aSpec(FROM_ACCOUNT) })];
    const nesting = { items: ['a', '', 'b'], params: [ACCOUNT], paramPaths: { account: 'item' } };
    const jobId = submitFor('outer', aWorkflow(aNestedStep('each', inner, nesting)));
    expect(readyKeys()).toEqual({ 'each.0.load': 'a', 'each.2.load': 'b' });
    expect(driver.states(driver.part(jobId, 0))).toBe('running: running failed running');
  });

  it('fails the step with a reason if its value is too long', () => {
    const jobId = submitFor('x'.repeat(257), aWorkflow(aStep('a', {}, { job: aSpec(FROM_ACCOUNT) })));
    expect(driver.job(jobId).parts?.failure).toMatch(/^step a failed: params.account has 257 characters/);
  });

  it('is refused below feature level 19', () => {
    const older = new Driver();
    older.raiseLevel(18);
    const specs = [aSpec(aWorkflow(aLoop(['a'])))];
    expect(older.command({ type: 'submitJobs', specs, idempotencyKey: '' })).toEqual(
      refused({ code: 'featureLevelTooLow', needed: 19, level: 18 }),
    );
  });
});

describe('a key from an item', () => {
  function loopOver(result: string, limitKeyFrom: string): JobId {
    const each = aStep('each', { list: 'succeeded' }, { forEach: 'list', job: aSpec({ limitKeyFrom }) });
    const jobId = driver.submitOne(aWorkflow(aStep('list'), each));
    driver.runStep('list', 'succeeded', result);
    return jobId;
  }

  it('is the text of a string, a number or a boolean, with all of its digits', () => {
    loopOver('[{"id": "acme"}, {"id": 12345678901234567890}, {"id": true}, {"id": "[x"}]', 'item.id');
    expect(Object.values(readyKeys())).toEqual(['acme', '12345678901234567890', 'true', '[x']);
  });

  it.each([
    ['{"password": "hunter2"}', 'is missing'],
    ['"hunter2"', 'is missing'],
    ['null', 'is missing'],
    ['{"id": null}', 'is null'],
    ['{"id": ""}', 'is empty'],
    ['{"id": {"password": "hunter2"}}', 'is an object or a list'],
    ['{"id": ["hunter2"]}', 'is an object or a list'],
    [`{"id": "${'x'.repeat(257)}"}`, 'has 257 characters'],
    ['{"id": "a\\nhunter2"}', 'has a control character'],
    ['{"id": "\\ud800"}', 'is not valid Unicode'],
  ])('fails only the item %s, without quoting it', (item, problem) => {
    let jobId = '';
    const events = driver.eventsOf(() => (jobId = loopOver(`[${item}, {"id": "b"}]`, 'item.id')));
    const failed = events.flatMap((event) => (event.type === 'jobFinished' && event.state === 'failed' ? [event] : []));
    const reasons = failed.map((event) => driver.job(event.jobId).cancelReason);
    expect(reasons).toEqual([expect.stringContaining(`item.id ${problem}: `)]);
    expect(reasons[0]).not.toContain('hunter2');
    expect(readyKeys()).toEqual({ 'each.1': 'b' });
    driver.runAll();
    expect(driver.job(jobId).state).toBe('failed');
  });

  it('fails the item again in a retry, and is read by the new path of a corrected workflow', () => {
    const items = ['{"id": "a", "name": "x"}', '{"name": "y"}'];
    const jobId = driver.submitOne(aWorkflow(aLoop(items, { limitKeyFrom: 'item.id' })));
    driver.runAll();
    driver.retryRun(jobId);
    expect([driver.job(jobId).state, readyKeys()]).toEqual(['failed', {}]);
    driver.retryRun(jobId, { corrected: aSpec(aWorkflow(aLoop(items, { limitKeyFrom: 'item.name' }))) });
    expect(readyKeys()).toEqual({ 'each.1': 'y' });
  });

  it.each([
    ['paused', () => pauseKey('a')],
    ['at its limit', () => undefined],
  ])('lets the last item start first, although the key of the 300 items before it is %s', (_, block) => {
    setQueue({ maxRunningPerKey: 1 });
    block();
    driver.submitOne(aWorkflow(aLoop([...Array<string>(300).fill('a'), 'b'])));
    driver.runStep('each.300');
    expect(driver.readyNames()).toHaveLength(300);
  });

  it('gives the items of a long definition their jobs over several log entries', () => {
    const task = { kind: 'handler', handler: 'h', payload: 'AAAA'.repeat(100_000) } as const;
    driver.submitOne(aWorkflow(aLoop(['a', 'b', 'c', 'd'], { task })));
    expect(driver.readyNames()).toEqual(['each.0', 'each.1']);
    driver.pass(1);
    expect(driver.readyNames()).toHaveLength(4);
  });
});

describe('a step with maxRunning whose items have keys', () => {
  function submitLoop(keys: string, maxRunning: number): JobId {
    return driver.submitOne(aWorkflow(aLoop([...keys], anArray(0, maxRunning))));
  }

  beforeEach(() => setQueue({ maxRunningPerKey: 1 }));

  it('gives its places to the keys that have room, and then to one item of each busy key', () => {
    submitLoop('aaaabbbb', 5);
    expect(driver.readyNames()).toEqual(['each.0', 'each.1', 'each.4', 'each.5']);
  });

  it('runs all items of another key while a key is paused, and then the rest in order', () => {
    pauseKey('a');
    const jobId = submitLoop('aabb', 1);
    for (const name of ['each.2', 'each.3']) driver.runStep(name);
    // The only key that is left has its next item in line, so the step needs no timer.
    expect(driver.readyNames()).toEqual(['each.0']);
    expect(driver.job(driver.part(jobId, 0)).parts?.resumeAtMs).toBe(0);
    pauseKey('a', false);
    expect(driver.runAll()).toEqual(['each.0', 'each.1']);
    expect(driver.job(jobId).state).toBe('succeeded');
  });

  it('goes on with whichever key is resumed, if more keys are paused than it has places', () => {
    for (const key of 'ab') pauseKey(key);
    submitLoop('ab', 1);
    expect(driver.readyNames()).toEqual([]);
    pauseKey('b', false);
    driver.pass(RETRY_INTERVAL_MS);
    expect(driver.readyNames()).toEqual(['each.1']);
  });

  it('gives the place of an item whose key is paused later to the other keys', () => {
    const jobId = submitLoop('abb', 1);
    pauseKey('a');
    driver.pass(RETRY_INTERVAL_MS);
    for (const name of ['each.1', 'each.2']) driver.runStep(name);
    pauseKey('a', false);
    expect(driver.runAll()).toEqual(['each.0']);
    expect(driver.job(jobId).state).toBe('succeeded');
  });

  it('frees the place of a paused item that waits for its next attempt', () => {
    const retry = {
      maxAttempts: 2,
      backoff: 'fixed',
      initialMs: 60_000,
      maxMs: 60_000,
      jitterPercent: 0,
      notRetriedExitCodes: [],
      notRetriedErrors: [],
    } as const;
    driver.submitOne(aWorkflow(aLoop(['a', 'b'], { ...anArray(0, 1), retry })));
    driver.runStep('each.0', 'failed');
    expect(driver.readyNames()).toEqual([]);
    pauseKey('a');
    driver.pass(RETRY_INTERVAL_MS);
    expect(driver.readyNames()).toEqual(['each.1']);
  });

  it('keeps the place of a paused item that runs, or that has a clean-up', () => {
    const running = driver.part(submitLoop('ab', 1), 0);
    driver.assign(driver.part(running, 0), 'w1');
    const task = { kind: 'handler', handler: 'h', payload: '' } as const;
    const cleaning = driver.submitOne(
      aWorkflow(aLoop(['c', 'd'], { ...anArray(0, 1), task, cleanUpTimeoutMs: 1_000 })),
    );
    for (const key of 'ac') pauseKey(key);
    driver.pass(RETRY_INTERVAL_MS);
    expect(driver.states(running)).toBe('running: running waiting');
    expect(driver.states(driver.part(cleaning, 0))).toBe('running: ready waiting');
  });

  describe('after a pause has given the place of an item to another', () => {
    let jobId: JobId;
    let resumed: JobId;
    let finishOther: () => void;

    beforeEach(() => {
      jobId = submitLoop('abc', 1);
      const step = driver.part(jobId, 0);
      resumed = driver.part(step, 0);
      pauseKey('a');
      driver.pass(RETRY_INTERVAL_MS);
      const attempt = driver.assign(driver.part(step, 1), 'w1');
      finishOther = () => void driver.finish('w1', attempt);
      pauseKey('a', false);
      driver.command({ type: 'assignJobs', assignments: [driver.proposal(resumed, 'w1')] });
    });

    it('the resumed item waits until a place is free, and gets it before a new item', () => {
      expect(driver.job(resumed)).toMatchObject({ state: 'waiting', waitReason: 'stepFull', attempts: [] });
      finishOther();
      expect(driver.readyNames()).toEqual(['each.0']);
      expect(driver.runAll()).toEqual(['each.0', 'each.2']);
      expect(driver.job(jobId).state).toBe('succeeded');
    });

    it('a retry by hand cannot start the resumed item as one too many', () => {
      driver.retry(resumed);
      driver.command({ type: 'assignJobs', assignments: [driver.proposal(resumed, 'w1')] });
      expect(driver.job(resumed).waitReason).toBe('stepFull');
    });

    it('the free place goes to the next item if the key is paused again', () => {
      pauseKey('a');
      finishOther();
      driver.runStep('each.2');
      pauseKey('a', false);
      expect(driver.runAll()).toEqual(['each.0']);
    });
  });

  it('gets in line behind the other jobs of a busy key, and keeps that place from a paused key', () => {
    pauseKey('a');
    driver.submitOne({ limitKey: 'b' });
    submitLoop('ab', 1);
    expect(driver.readyNames()).toEqual(['', 'each.1']);
  });
});
