import { workflow } from '@synod/client';
import type { JobFilter, SynodClient } from '@synod/client';
import { LocalCluster } from '../harness/cluster.js';

const sh = (line: string) => ({ exec: { command: 'sh', args: ['-c', line] } });

let cluster: LocalCluster;
let client: SynodClient;

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 1, agents: 1 });
  ({ client } = cluster);
});

afterAll(async () => {
  await cluster.stop();
});

async function idsOf(filter: JobFilter): Promise<string[]> {
  const ids: string[] = [];
  for await (const { jobId } of client.list(filter)) ids.push(jobId);
  return ids;
}

const printed = async (...args: string[]): Promise<string> => (await cluster.cli(args)).stdout;

it('a failed workflow counts once, has a duration, and is found by the command of a step', async () => {
  const failing = workflow({ queue: 'counted' }).step('a', sh('exit 3 # needle'), { forEach: ['x', 'y'] });
  const { jobId } = await client.submit(failing.job());
  const { startedAtMs = NaN, finishedAtMs = NaN, durationMs } = await client.wait(jobId);
  expect(durationMs).toBe(finishedAtMs - startedAtMs);
  expect(await idsOf({ text: 'needle' })).toEqual([jobId]);
  expect(await client.bulk.stats({ queue: 'counted' })).toMatchObject({
    total: { failed: 1, duration: { maxMs: durationMs } },
    lastFailedJobId: jobId,
  });
  expect((await client.bulk.stats({ queue: 'counted', childJobs: true })).total?.failed).toBe(2);
  const byWorker = await client.bulk.count({ queue: 'counted', childJobs: true }, { groupBy: 'worker' });
  expect(byWorker.groups).toEqual([{ key: 'w1', count: 2 }]);
  const retried = await client.bulk.retry({ filter: { queue: 'counted', worker: 'w1' } });
  expect([retried.jobIds.length, retried.skipped]).toEqual([2, []]);
  expect((await client.wait(jobId)).retriedAtMs).toBeDefined();
});

it('a workflow in a paused queue says why nothing starts, and runs in its environment once it is moved', async () => {
  await cluster.cli(['queue', 'pause', 'held']);
  const held = workflow({ queue: 'held', env: { WHO: 'anna', KEY: 'hunter2' }, secretEnv: ['KEY'], cwd: '/usr' })
    .step('a', sh('echo $WHO $KEY $PWD'))
    .step('b', sh('true'), { needs: ['a'] });
  const { jobId } = await client.submit(held.job());
  const pendingReason = `${jobId}.a: queue held is paused`;
  expect(await client.get(jobId)).toMatchObject({ state: 'running', parts: { pendingReason } });
  expect(await printed('job', 'show', jobId)).toContain(pendingReason);
  expect(await printed('job', 'explain', jobId)).toContain(pendingReason);
  expect(await printed('jobs', '--queue', 'held')).toContain('a: queue held is paused');
  expect(await printed('job', 'show', jobId, '--output', 'json')).not.toContain('hunter2');

  await client.change(`${jobId}.b`, { priority: -3 });
  const changed = await client.bulk.change({ filter: { queue: 'held' }, queue: 'free', priority: 9 });
  expect(changed.jobIds).toEqual([jobId]);
  expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded' });
  expect((await client.get(`${jobId}.a`)).spec).toMatchObject({ queue: 'free', priority: 9 });
  expect((await client.get(`${jobId}.b`)).spec).toMatchObject({ queue: 'free', priority: -3 });
  expect(await printed('job', 'logs', `${jobId}.a`)).toBe('anna [synod:secret] /usr\n');
});

it('a bulk action takes child jobs by name, and skips those that it cannot change', async () => {
  await cluster.cli(['queue', 'pause', 'named']);
  const { jobId } = await client.submit({ ...sh('true'), queue: 'named', array: { size: 3, maxRunning: 1 } });
  const jobIds = [`${jobId}.0`, `${jobId}.2`];
  expect(await client.bulk.change({ jobIds, priority: 5 })).toMatchObject({
    jobIds: [`${jobId}.0`],
    skipped: [{ jobId: `${jobId}.2`, reason: expect.stringContaining(`change ${jobId} instead`) as string }],
  });
  expect(await client.bulk.cancel({ jobIds })).toMatchObject({ jobIds, skipped: [] });
  expect((await client.get(jobId)).parts).toMatchObject({ cancelled: 2, ready: 1 });
});

it('a workflow with more items than it can keep results for is accepted, with a warning before any work', async () => {
  const large = workflow({ delayMs: 3_600_000 })
    .step('a', { ...sh('true'), array: { size: 8_000 } })
    .step('b', sh('true'), { forEach: 'a' })
    .step('c', sh('true'), { needs: ['b'] });
  const warning: unknown = expect.stringContaining('16000 items');
  const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const { jobId } = await client.submit(large.job());
  expect(emitWarning).toHaveBeenCalledWith(warning, { type: 'SynodWarning', code: 'SYNOD_TOO_MANY_ITEMS' });
  emitWarning.mockRestore();
  expect(await client.get(jobId)).toMatchObject({ state: 'waiting', parts: { warning } });
  await client.cancel(jobId);

  const { delayMs: _delayMs, ...job } = large.job();
  expect(await client.schedules.set('large', { job })).toMatchObject({ warnings: [warning] });
});
