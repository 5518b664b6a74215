import type { InnerSpec, Step } from '../../model/records/jobs/job.js';
import type { Parameter } from '../../model/records/workflows/parameter.js';
import { anEnd, aSpec } from '../../testing/machine.spec-support.js';
import { featureLabels } from '../../services/placement/worker-features.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import { aNestedStep, NestingDriver } from './nested.spec-support.js';
import { anArray, aStep, aWorkflow, aWorkflowWorker } from './workflows.spec-support.js';

const AFTER_EXTRACT = { extract: 'succeeded' };
const EXTRACT_AND_LOAD = [aStep('extract'), aStep('load', AFTER_EXTRACT)];
const REGION: Parameter = { name: 'region', type: 'string' };

let driver: NestingDriver;

beforeEach(() => {
  driver = new NestingDriver();
  driver.open({
    ...aWorkflowWorker('w1'),
    incarnation: 2,
    handlers: ['resize'],
    labels: { [CHILD_JOBS_LABEL]: '', ...featureLabels(['params']) },
  });
});

function submit(...steps: readonly Step[]): string {
  return driver.submitOne(aWorkflow(...steps));
}

function failureOf(jobId: string): string | undefined {
  return driver.job(jobId).parts?.failure;
}

function report(after: string): Step {
  return aStep('report', { [after]: 'succeeded' });
}

describe('a step that is a workflow', () => {
  it('needs feature level 18', () => {
    const older = new NestingDriver({}, 17);
    const specs = [aSpec(aWorkflow(aNestedStep('inner', EXTRACT_AND_LOAD)))];
    expect(older.command({ type: 'submitJobs', specs, idempotencyKey: '' })).toMatchObject({
      refusal: { code: 'featureLevelTooLow', needed: 18 },
    });
  });

  it('returns the result of the inner step that it names, and nothing without such a name', () => {
    const needs = { named: 'succeeded', silent: 'succeeded' };
    submit(
      aNestedStep('named', EXTRACT_AND_LOAD, { result: 'load' }),
      aNestedStep('silent', [aStep('only')]),
      aStep('report', needs),
    );
    for (const name of ['named.extract', 'named.load', 'silent.only']) driver.runStep(name, 'succeeded', name);
    expect(driver.inputOf('report').results).toEqual({ named: 'named.load', silent: '' });
  });

  it('has no result if the step that it names has none, so that a condition on it skips its step', () => {
    const scan = aNestedStep('deep', [aStep('scan', {}, { allowFailure: true })], { result: 'scan' });
    const jobId = submit(
      aNestedStep('check', [scan], { result: 'deep' }),
      aStep('deploy', { check: 'succeeded' }, { when: 'check != infected' }),
      report('check'),
    );
    driver.runStep('check.deep.scan', 'failed');
    expect(driver.inputOf('report').results).toEqual({});
    driver.runStep('report');
    expect(driver.states(jobId)).toBe('succeeded: succeeded skipped succeeded');
  });

  it.each([false, true])('has items without a result, which later loops skip (allowFailure: %s)', (allowFailure) => {
    const inner = [aStep('get'), aStep('keep', { get: 'succeeded' }, { when: 'get == wanted' })];
    const jobId = submit(
      aNestedStep('each', inner, { items: ['a', 'b', 'c'], result: 'keep', ...(allowFailure && { allowFailure }) }),
      aStep('use', { each: 'succeeded' }, { forEach: 'each', job: aSpec(anArray(0, 0)) }),
    );
    driver.runStep('each.0.get', 'succeeded', 'unwanted');
    driver.runStep('each.1.get', 'succeeded', 'wanted');
    driver.runStep('each.1.keep', 'succeeded', 'b');
    driver.runStep('each.2.get', 'failed');
    if (allowFailure) expect(driver.runAll()).toEqual(['use.1']);

    driver.retry(jobId);
    driver.runStep('each.2.get', 'succeeded', 'unwanted');
    expect(driver.runAll()).toEqual(['use.1']);
    expect(driver.job(jobId).state).toBe('succeeded');
  });

  it('runs once for each item at two levels, and returns the lists of their results', () => {
    const cities = aNestedStep('cities', EXTRACT_AND_LOAD, { items: ['x', 'y'], result: 'load' });
    submit(aNestedStep('each', [cities], { items: ['a', 'b'], result: 'cities' }), report('each'));
    while (!driver.readyNames().includes('report')) {
      const [name = ''] = driver.readyNames();
      driver.runStep(name, 'succeeded', name.replaceAll(/\D/g, '-'));
    }
    const lists = JSON.parse(driver.inputOf('report').results?.['each'] ?? '') as string[][];
    expect(lists.map((list) => list.map((text) => text.replaceAll('-', '')))).toEqual([
      ['00', '01'],
      ['10', '11'],
    ]);
  });

  it('starts only maxRunning of its items at a time', () => {
    submit(aNestedStep('each', [aStep('only')], { items: ['a', 'b', 'c'], job: anArray(0, 2) }));
    expect(driver.readyNames()).toEqual(['each.0.only', 'each.1.only']);
    driver.runStep('each.1.only');
    expect(driver.readyNames()).toEqual(['each.0.only', 'each.2.only']);
  });

  it('may fail with allowFailure, as a whole or in some items', () => {
    const jobId = submit(
      aNestedStep('whole', [aStep('only')], { allowFailure: true }),
      aNestedStep('each', [aStep('only')], { items: ['a', 'b'], allowFailure: true, result: 'only' }),
      aStep('report', { whole: 'succeeded', each: 'succeeded' }),
    );
    driver.runStep('whole.only', 'failed');
    driver.runStep('each.0.only', 'failed');
    driver.runStep('each.1.only', 'succeeded', '7');
    expect(driver.inputOf('report').results).toMatchObject({ each: '[null,7]' });
    driver.runStep('report');
    expect(driver.states(jobId)).toBe('succeeded: failed succeeded succeeded');
  });

  it('gives each of its items the whole timeout', () => {
    const job = { startToCloseTimeoutMs: 1_000, ...anArray(0, 1) };
    const jobId = submit(aNestedStep('each', [aStep('only')], { items: ['a', 'b'], job }));
    driver.pass(1_000);
    expect(driver.readyNames()).toEqual(['each.1.only']);
    driver.runStep('each.1.only');
    expect(failureOf(jobId)).toBe('step each failed: 1 of 2 failed');
  });
});

describe("a nested workflow's parameters", () => {
  it("come from its item, earlier results, the parent's parameters, constants and defaults", () => {
    const names = ['region', 'count', 'stage', 'mode'];
    const each = aNestedStep('each', [aStep('only')], {
      needs: { list: 'succeeded' },
      forEach: 'list.regions',
      params: [...names.map((name) => ({ ...REGION, name })), { ...REGION, name: 'other', default: 'd' }],
      paramPaths: { region: 'item.name', count: 'list.count', stage: 'params.stage' },
      paramValues: { mode: 'full' },
    });
    const inputs = { date: '2026-12-20', params: [{ name: 'stage', type: 'string', value: 'prod' }] } as const;
    driver.submitOne({ ...aWorkflow(aStep('list'), each), inputs });
    driver.runStep('list', 'succeeded', '{"regions": [{"name": "eu"}], "count": 12345678901234567890}');
    const given = driver.inputOf('each.0.only');
    expect(given.inputs?.params?.map(({ value }) => value)).toEqual([
      'eu',
      '12345678901234567890',
      'prod',
      'full',
      'd',
    ]);
    expect(given).toMatchObject({ step: 'only', inputs: { date: '2026-12-20' }, results: {} });
    expect(given.item).toBeUndefined();
  });

  it("don't include those of its parent", () => {
    const inputs = { params: [{ name: 'stage', type: 'string', value: 'prod' }] } as const;
    driver.submitOne({ ...aWorkflow(aNestedStep('inner', [aStep('only')])), inputs });
    expect(driver.inputOf('inner.only').inputs?.params).toBeUndefined();
  });

  it.each([
    ['{"n": "x"}', 'first.n, for its parameter n, must be a whole number, such as 12, not "x"'],
    ['{"n": null}', 'first.n, for its parameter n, is null or empty'],
    ['{}', 'the result of first has no n: it is {}'],
  ])('fail the step if the result is %s', (result, reason) => {
    const options = { params: [{ name: 'n', type: 'integer' }], paramPaths: { n: 'first.n' } } as const;
    const jobId = submit(
      aStep('first'),
      aNestedStep('inner', [aStep('only')], { needs: { first: 'succeeded' }, ...options }),
    );
    driver.runStep('first', 'succeeded', result);
    expect(failureOf(jobId)).toBe(`step inner failed: ${reason}`);
  });

  it('fail an item that is null', () => {
    const options = { forEach: 'list', params: [REGION], paramPaths: { region: 'item' } };
    submit(aStep('list'), aNestedStep('each', [aStep('only')], { needs: { list: 'succeeded' }, ...options }));
    driver.runStep('list', 'succeeded', '[null, "eu"]');
    expect(driver.runAll()).toEqual(['each.1.only']);
  });

  it("fail only the item whose value doesn't fit", () => {
    const params = [{ ...REGION, enum: ['eu'] }];
    const jobId = submit(
      aNestedStep('each', [aStep('only')], { items: ['mars', 'eu'], params, paramPaths: { region: 'item' } }),
    );
    expect(driver.runAll()).toEqual(['each.1.only']);
    expect(failureOf(jobId)).toBe('step each failed: 1 of 2 failed');
  });
});

describe('stopping a workflow with nested steps', () => {
  const work = [aStep('work'), aStep('tidy', { work: 'finished' }, { always: true })];
  const steps = [
    aNestedStep('each', [aNestedStep('deep', work)], { items: ['a', 'b'], job: anArray(0, 1) }),
    aStep('last', { each: 'finished' }, { always: true }),
  ];

  it.each<[string, (jobId: string) => void, string]>([
    ['a cancellation', (jobId) => driver.command({ type: 'cancelJob', jobId, reason: '' }), 'cancelled'],
    ['a timeout', () => driver.pass(1_000), 'failed'],
  ])('%s stops the inner attempts, and then runs the always steps from the inside out', (_, stop, state) => {
    const jobId = driver.submitOne({ ...aWorkflow(...steps), startToCloseTimeoutMs: 1_000 });
    const attempt = driver.assign(driver.readyJob('each.0.deep.work').jobId, 'w1');
    stop(jobId);
    expect(driver.readyNames()).toEqual([]);
    driver.finish('w1', attempt, anEnd('cancelled'));
    expect(driver.runAll()).toEqual(['each.0.deep.tidy', 'last']);
    expect(driver.job(jobId).state).toBe(state);
  });

  it('lets a nested workflow with always run all of its steps', () => {
    const undo = aNestedStep('undo', EXTRACT_AND_LOAD, { needs: { work: 'finished' }, always: true });
    const jobId = submit(aStep('work'), undo);
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(driver.runAll()).toEqual(['undo.extract', 'undo.load']);
  });
});

describe('the retry of a workflow with nested steps', () => {
  const inner = [...EXTRACT_AND_LOAD, aStep('check', { load: 'succeeded' })];
  const steps = [
    aNestedStep('each', [aNestedStep('deep', inner, { result: 'check' })], { items: ['a', 'b'], result: 'deep' }),
    report('each'),
  ];
  const itemOne = ['each.1.deep.extract', 'each.1.deep.load', 'each.1.deep.check'];

  it('runs only the inner step that failed and what follows it, with the results that were kept', () => {
    const jobId = submit(...steps);
    driver.runAll('each.1.deep.load');
    driver.retryRun(jobId);
    expect(driver.inputOf('each.1.deep.load').results).toEqual({ extract: '"each.1.deep.extract"' });
    driver.runStep('each.1.deep.load');
    driver.runStep('each.1.deep.check', 'succeeded', '2');
    expect(driver.inputOf('report').results).toEqual({ each: '["each.0.deep.check",2]' });
  });

  it.each([
    ['an inner step', { within: [0, 1, 0], part: 1 }, itemOne.slice(1)],
    ['an item', { part: 0, item: 1 }, itemOne],
    ['the whole step', { part: 0 }, [...itemOne.map((name) => name.replace('1', '0')), ...itemOne]],
  ])('can start from %s that has succeeded', (_, from, names) => {
    const jobId = submit(...steps);
    driver.runAll();
    driver.retryRun(jobId, from);
    expect(driver.runAll()).toEqual([...names, 'report']);
  });

  it('can mark an inner step as succeeded', () => {
    const jobId = submit(...steps);
    driver.runAll('each.1.deep.load');
    driver.retryRun(jobId, { within: [0, 1, 0], markedSteps: [1] });
    expect(driver.runAll()).toEqual(['each.1.deep.check', 'report']);
  });

  it('starts a nested workflow from the top if a step before it runs again', () => {
    const jobId = submit(aStep('first'), aNestedStep('inner', EXTRACT_AND_LOAD, { needs: { first: 'succeeded' } }));
    driver.runAll('inner.load');
    driver.retryRun(jobId, { part: 0 });
    expect(driver.runAll()).toEqual(['first', 'inner.extract', 'inner.load']);
  });

  it('repeats nothing after an earlier retry was cancelled before an item had its turn', () => {
    const jobId = submit(aNestedStep('each', EXTRACT_AND_LOAD, { items: ['a', 'b'], job: anArray(0, 1) }));
    driver.runAll('each.0.load', 'each.1.load');
    driver.retryRun(jobId);
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    driver.retryRun(jobId);
    expect(driver.runAll()).toEqual(['each.0.load', 'each.1.load']);
  });

  it('makes up for an allowed failure inside an item, and repeats nothing else', () => {
    const optional = [aStep('work'), aStep('extra', {}, { allowFailure: true })];
    const jobId = submit(aStep('other'), aNestedStep('each', optional, { items: ['a', 'b'] }));
    driver.runAll('each.1.extra');
    expect(driver.job(jobId).state).toBe('succeeded');
    driver.retryRun(jobId);
    expect(driver.runAll()).toEqual(['each.1.extra']);
  });

  it('is refused if the progress of an item had no room, and names the step to start from', () => {
    const large = [aStep('first'), aStep('second')];
    const last = aStep('last', Object.fromEntries(large.map(({ name }) => [name, 'succeeded'])));
    const jobId = submit(aNestedStep('each', [...large, last], { items: ['a', 'b'], job: anArray(0, 1) }));
    for (let [name] = driver.readyNames(); name !== undefined; [name] = driver.readyNames()) {
      driver.runStep(name, name.endsWith('last') ? 'failed' : 'succeeded', 'x'.repeat(600_000));
    }
    expect(driver.retryRun(jobId)).toMatchObject({ refusal: { cause: 'progressLost', names: ['each.1'] } });
    const redrive = driver.command({ type: 'redriveQueue', queue: 'default', limit: 1 });
    expect(redrive).toMatchObject({ redriven: 0, needOwnRetry: 1, progressLost: 1 });
    expect(driver.retryRun(jobId, { part: 0, item: 1 }).type).toBe('jobChanged');
    expect(driver.readyNames()).toEqual(['each.1.first', 'each.1.second']);
  });

  it("keeps an inner handler's keys when it resumes, and renews them when it starts from the top", () => {
    const handler = aSpec({ task: { kind: 'handler', handler: 'resize', payload: '' } }) as InnerSpec;
    const jobId = submit(
      aNestedStep('each', [aStep('first'), aStep('pay', {}, { job: handler })], { items: ['a', 'b'] }),
    );
    const scopeOf = (name: string) => driver.machine.journalScope(driver.readyJob(name));
    const scope = scopeOf('each.0.pay');
    expect(scopeOf('each.1.pay')).not.toBe(scope);
    driver.runAll('each.0.pay');
    driver.retryRun(jobId);
    expect(scopeOf('each.0.pay')).toBe(scope);
    driver.runAll();
    driver.retryRun(jobId, { part: 0 });
    expect(scopeOf('each.0.pay')).not.toBe(scope);
  });

  it("gives no journal to a command that a correction puts in a nested step's place", () => {
    const jobId = submit(aNestedStep('sync', EXTRACT_AND_LOAD));
    driver.runAll('sync.extract');
    driver.retryRun(jobId, { corrected: aSpec(aWorkflow(aNestedStep('sync', [aStep('copy')]))) });
    driver.runAll('sync.copy');
    driver.retryRun(jobId, { corrected: aSpec(aWorkflow(aStep('sync'))) });
    expect(driver.readyJob('sync').journal).toBeUndefined();
  });
});
