// What the manual says that a test client ignores, stores without running, or refuses.
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { JobFilter } from '../generated/api-types.js';
import type { JobOptions } from '../generated/input-types.js';
import { workflow } from '../specs/workflow.js';
import { TestClient } from '../testing.js';
import type { JobSpec } from '../types.js';
import { defineHandler } from '../worker/handlers/define-handler.js';

const work = defineHandler('work');

function clientOf(run: Parameters<typeof work.handler>[0] = () => 'done'): TestClient {
  return new TestClient({ handlers: [work.handler(run)] });
}

afterEach(() => jest.useRealTimers());

describe('ignored options', () => {
  it.each<JobOptions>([
    { resources: { cpu: 1_000 } },
    { constraints: ['zone == moon'] },
    { workerLabels: { zone: 'moon' } },
    { workerLabels: { zone: 'moon' }, waitForWorker: true },
    { placement: 'boundedHash', placementKey: 'k', placementOptions: { loadFactorPercent: 125 } },
    { lostAfterMs: 60_000, maxLostAttempts: 1 },
    { retry: { notRetriedExitCodes: [1] } },
  ])('a job with %j runs like any other', async (options) => {
    expect(await clientOf().run(work.job(null, options))).toBe('done');
  });

  it('a finished job is kept whatever its option keep says', async () => {
    const client = clientOf();
    const job = work.job(null, { keep: { succeeded: { maxJobs: 1 } } });
    await client.run(job);
    await client.run(job);
    expect(await client.bulk.count()).toMatchObject({ total: 2 });
  });

  it('jobs start in the order of their submission, and together, whatever their priorities and limit keys', async () => {
    const started: unknown[] = [];
    const client = clientOf(async ({ payload }) => {
      started.push(payload);
      while (started.length < 3) await nextTurn();
    });
    const jobIds = await client.submitMany(
      [1, 2, 3].map((priority) => work.job(priority, { priority, limitKey: 'k' })),
    );
    await Promise.all(jobIds.map((jobId) => client.wait(jobId)));
    expect(started).toEqual([1, 2, 3]);
  });

  it('a list has whole jobs in every view', async () => {
    const client = clientOf();
    await client.run(work.job('payload'));
    expect(await client.list({ view: 'summary' }).next()).toEqual(await client.list().next());
  });

  it('a workflow outlasts its timeout', async () => {
    jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] });
    const client = clientOf(({ waitForSignal }) => waitForSignal('go'));
    const { jobId } = await client.submit(workflow({ startToCloseTimeoutMs: 1_000 }).step('ask', work.job()).job());
    await jest.advanceTimersByTimeAsync(10_000);
    await client.signal(`${jobId}.ask.go`);
    expect((await client.wait(jobId)).state).toBe('succeeded');
  });

  it('a job is accepted although the client lacks its handler', async () => {
    expect(await clientOf().submit({ handler: { handler: 'unknown' } })).toMatchObject({ replayed: false });
  });

  it('a schedule may name working days that do not exist', async () => {
    const definition = { cron: '0 6 * * *', workdays: 'unknown', job: work.job() };
    expect(await clientOf().schedules.set('daily', definition)).toMatchObject({ change: 'created' });
  });
});

describe('jobs that never run', () => {
  it.each<[string, JobSpec]>([
    ['a command', { exec: { command: 'true' } }],
    ['a request', { http: { url: 'http://127.0.0.1:21300/' } }],
    ['a command that polls', { exec: { command: 'true' }, poll: { everyMs: 60_000, timeoutMs: 3_600_000 } }],
  ])('%s is stored and listed, but wait refuses it', async (_what, spec) => {
    const client = clientOf();
    const { jobId } = await client.submit(spec);
    await expect(client.wait(jobId)).rejects.toMatchObject({ code: 'unimplemented' });
    expect((await client.list().next()).value).toMatchObject({ jobId, state: 'ready', attempts: [] });
  });

  const first = workflow().step('a', work.job());
  it.each<[string, JobSpec]>([
    ['a job with an alias', work.job(null, { alias: 'nightly', keep: {} })],
    ['an array of more than 10,000 tasks', work.job(null, { array: 10_001 })],
    ['a workflow with a watched step', first.step('b', work.job(), { needs: { a: 'watched' } }).job()],
  ])('%s is refused', async (_what, spec) => {
    await expect(clientOf().submit(spec)).rejects.toMatchObject({ code: 'unimplemented' });
  });
});

it.each<JobFilter>([
  { sort: 'priority' },
  { sort: 'priority', reverse: true },
  { sort: 'priority', offset: 1 },
  { prioritized: true },
  { kept: true },
])('a list with %j is refused', async (filter) => {
  await expect(clientOf().list(filter).next()).rejects.toMatchObject({ code: 'unimplemented' });
});

it.each<[string, (client: TestClient, jobId: string) => Promise<unknown>]>([
  ['the retry of a workflow', (client, jobId) => client.retry(jobId)],
  ['the retry of a step', (client, jobId) => client.retry(`${jobId}.a`)],
  ['the logs of a whole workflow', (client, jobId) => client.logs(jobId).next()],
  ['a cancellation with ifRevision', (client, jobId) => client.cancel(jobId, { ifRevision: 1 })],
])('%s is refused', async (_what, call) => {
  const client = clientOf();
  const { jobId } = await client.submit(workflow().step('a', work.job()).job());
  await client.wait(jobId);
  await expect(call(client, jobId)).rejects.toMatchObject({ code: 'unimplemented' });
});

it('a trigger is refused if its run would have to wait for an earlier run', async () => {
  const { schedules } = clientOf(({ waitForSignal }) => waitForSignal('go'));
  await schedules.set('daily', { cron: '@daily', overlap: 'bufferOne', job: work.job() });
  await schedules.trigger('daily');
  await expect(schedules.trigger('daily')).rejects.toMatchObject({ code: 'unimplemented' });
});
