import { jobToWire } from '@synod/contracts';
import type { Command, JobRecord, Step } from '@synod/jobs';
import { explainJob } from '@synod/scheduling';
import { aSpec, stateOf } from '../../testing/basics.spec-support.js';
import { aNestedStep, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { wantedEvents } from '../events/wanted-events.js';
import { withRunInputs } from '../jobs/runs-of-children.js';
import { cancelOfChild, changeOfChild } from './change-children.js';
import { signalStep } from './signal-step.js';
import { readTimeline } from './timeline.js';

const AFTER_FIRST = { needs: { first: 'succeeded' } } as const;
const REGION = { params: [{ name: 'region', type: 'string' }], paramPaths: { region: 'item' } } as const;
const APPROVAL = { job: aSpec({ task: { kind: 'wait', prompt: 'Load?', timeoutMs: 0 } }) };
const returning = (result: string) => ({ result: Buffer.from(result).toString('base64') });

function regions(more: Partial<Step> = { items: ['eu', 'us'] }, load: Partial<Step> = {}): TestParent {
  const each = aNestedStep(
    'each',
    [aStep('fetch'), aStep('load', ['fetch'], load)],
    { ...AFTER_FIRST, ...more },
    REGION,
  );
  const inputs = { date: '2026-03-01', params: [{ name: 'outer', type: 'string', value: 'x' }] } as const;
  return new TestParent({ ...aWorkflow(aStep('first'), each), inputs });
}

const modulesOf = (run: TestParent) => ({
  findJob: run.findJob,
  readPoint: () => Promise.resolve(),
  propose: (command: Command) => Promise.resolve(run.apply(command).replies[0] as never),
});

const retry = async (run: TestParent, part?: number) =>
  run.apply({
    type: 'retryJob',
    jobId: run.jobId,
    ifRevision: undefined,
    ended: await run.job(),
    ...(part !== undefined && { part }),
  });

it.each([{ items: ['eu', 'us'] }, { forEach: 'first' }])(
  'an inner step is found before its workflow has a job (%j)',
  async (items) => {
    const run = regions(items);
    expect(await run.job('each.1.load')).toMatchObject({ jobId: `${run.jobId}.each.1.load`, state: 'waiting' });
    expect(await run.findJob(`${run.jobId}.each.1.nothing`)).toBeUndefined();
    await run.run('first', returning('["eu", "us"]'));
    expect((await run.job('each.1.fetch')).state).toBe('ready');
    expect(await run.findJob(`${run.jobId}.each.2.load`)).toBeUndefined();
  },
);

it('the steps of a nested workflow that is skipped are skipped, and have no result from before the retry', async () => {
  const nested = aNestedStep('nested', [aStep('load')], { ...AFTER_FIRST, when: 'first == yes' });
  const maybe = aStep('maybe', ['first'], { when: 'first == yes' });
  const run = new TestParent(aWorkflow(aStep('first'), nested, maybe));
  for (const name of ['first', 'nested.load', 'maybe']) await run.run(name, returning('yes'));
  await retry(run, 0);
  await run.run('first', returning('no'));
  for (const name of ['nested.load', 'maybe']) {
    expect(await run.job(name)).toMatchObject({ skipped: true, attempts: [{ attempt: 1, end: { result: '' } }] });
  }
});

it('a retry keeps the jobs of finished inner steps and items, and the earlier attempts of the others', async () => {
  const run = regions();
  for (const name of ['first', 'each.0.fetch', 'each.0.load', 'each.1.fetch']) await run.run(name, returning(name));
  await run.run('each.1.load', { outcome: 'failed' });
  await retry(run);
  await run.run('each.1.load');
  for (const name of ['each.0.load', 'each.1.fetch']) {
    expect((await run.job(name)).attempts).toMatchObject([{ end: returning(name) }]);
  }
  const item = await run.job('each.1');
  expect((await run.job('each.1.fetch')).part?.parent).toBe(item.jobId);
  expect((await readTimeline(run.readChildren, item, 0)).steps).toMatchObject([
    { name: 'fetch', attempts: [{ attempt: 1 }] },
    { name: 'load', attempts: [{ attempt: 1 }, { attempt: 2 }] },
  ]);
});

it('a step whose items are workflows is shown as an array, and each item as a workflow', async () => {
  const run = regions();
  await run.run('first');
  expect(jobToWire(await run.job('each')).parts).toMatchObject({ size: 2, failedIndexes: '' });
  expect(jobToWire(await run.job('each.0')).parts?.steps).toMatchObject([{ name: 'fetch' }, { name: 'load' }]);
});

it('an inner step has the date of the run and the parameters of its own workflow', async () => {
  const run = regions();
  const inputsOf = async (name: string, maySee = true) =>
    (await withRunInputs(await run.job(name), run.findJob, () => maySee)).spec.inputs;
  expect(await inputsOf('each.1.load')).toEqual({ date: '2026-03-01' });
  await run.run('first');
  const expected = { date: '2026-03-01', params: [{ name: 'region', type: 'string', value: 'us' }] };
  expect([await inputsOf('each.1'), await inputsOf('each.1.load')]).toEqual([expected, expected]);
  expect(await inputsOf('each.1', false)).toEqual({ date: '2026-03-01' });
});

it('an inner step can be signalled, cancelled and changed only once its workflow has started', async () => {
  const run = regions({ items: ['eu'] }, APPROVAL);
  const modules = modulesOf(run);
  const jobId = `${run.jobId}.each.0.load`;
  const signal = { jobId, rejected: false, data: '', reason: '', sender: 'anna', idempotencyKey: '' };
  const cancel = () => cancelOfChild(modules, { type: 'cancelJob', jobId, reason: '' }, run.machine);
  const change = () => changeOfChild(modules, { type: 'changeJob', jobId, priority: 3 } as never, run.machine);
  for (const action of [signalStep(modules, signal), cancel(), change()].map((it) => stateOf(it))) {
    expect(await action).toBe('JOB_STATE_UNFIT');
  }
  await run.run('first');
  const place = { jobId: (await run.job('each.0')).jobId, part: 1 };
  expect([await cancel(), await change()]).toMatchObject([place, place]);
  expect(await signalStep(modules, signal)).toBe('kept');
  await run.run('each.0.fetch');
  expect((await run.job()).state).toBe('succeeded');
});

it('the explanation of a workflow names the inner step that waits', async () => {
  const run = regions({ items: ['eu'] }, APPROVAL);
  await run.run('first');
  await run.run('each.0.fetch');
  expect(explainJob(run.machine, run.jobId)?.stalledBy).toContain(`${run.jobId}.each.0.load: it waits for a signal`);
});

it('the events of an inner step belong to each workflow above it, and to its full name', async () => {
  const run = regions();
  await run.run('first');
  const eventOf = ({ jobId, part }: JobRecord) => ({ event: { type: 'jobReady', jobId, part } }) as never;
  const events = [eventOf(await run.job('each.0.fetch')), eventOf(await run.job('each.1.fetch'))];
  const wanted = (query: object) =>
    wantedEvents(events, { types: new Set(), jobIds: new Set(), ...query } as never, run.findJob);
  expect(await wanted({ parent: run.jobId })).toEqual(events);
  expect(await wanted({ parent: `${run.jobId}.each.1` })).toEqual([events[1]]);
  expect(await wanted({ jobIds: new Set([`${run.jobId}.each.0.fetch`]) })).toEqual([events[0]]);
});
