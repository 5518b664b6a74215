// Version 0.9 has added fields to filters and bulk actions. A coordinator that ignored one would change the wrong jobs.
import { join } from 'node:path';
import { SynodClient } from '@synod/client';
import { moveJobs } from '@synod/client/bullmq/move';
import { findServer, RealServer, redisKind } from '@synod/conformance';
import { Queue } from 'bullmq';
import { ROOT, runToEnd, type LocalCluster } from '../index.js';
import { findPython } from '../worker-conformance/commands.js';

const DAY_MS = 86_400_000;
const TOO_OLD = { facts: { reason: 'FEATURE_LEVEL_TOO_LOW' } };
const python = findPython();

/** Uses the current BullMQ backend, mover and command line with a cluster of the release. Call `useSynod` first. */
export async function expectBulkCallsToWorkOrRefuse(cluster: LocalCluster): Promise<void> {
  const queue = new Queue('bulk', { connection: {} });
  try {
    const jobs = Array.from({ length: 10 }, (_, index) => ({
      name: 'job',
      data: {},
      opts: { delay: DAY_MS, deduplication: { id: `id-${index}` } },
    }));
    const jobIds = (await queue.addBulk(jobs)).map(({ id = '' }) => id);
    await expect(queue.drain(true)).rejects.toMatchObject(TOO_OLD);
    await expect(queue.promoteJobs()).rejects.toMatchObject(TOO_OLD);
    await expectMoveToRedisToBeRefused(queue.name);
    expect(await queue.getDelayedCount()).toBe(jobs.length);

    expect(await cluster.cli(['job', 'cancel', ...jobIds])).toMatchObject({ status: 0 });
    expect(await queue.getDelayedCount()).toBe(0);
  } finally {
    await queue.close();
  }
}

async function expectMoveToRedisToBeRefused(queue: string): Promise<void> {
  if (!('path' in findServer('redis-server'))) return;
  const server = await RealServer.start(redisKind());
  const onProgress = jest.fn();
  try {
    const move = moveJobs({ to: `redis://127.0.0.1:${server.port}`, queues: [queue], onProgress });
    await expect(move).rejects.toMatchObject(TOO_OLD);
    expect(onProgress).not.toHaveBeenCalled();
  } finally {
    await server.dispose();
  }
}

/** Sends each new field to each coordinator of a mixed cluster. The release refuses it, and an upgraded one obeys it. */
export async function expectNoFieldToBeIgnored(cluster: LocalCluster, releasedLevel: number): Promise<void> {
  const { members } = await cluster.status();
  const checks = members.flatMap(({ id, maxFeatureLevel }) => {
    const isUpgraded = maxFeatureLevel > releasedLevel;
    return [checkTypeScript(cluster, id, isUpgraded), checkPython(cluster.httpOf(id), isUpgraded)];
  });
  await Promise.all(checks);
}

async function checkTypeScript(cluster: LocalCluster, coordinatorId: string, isUpgraded: boolean): Promise<void> {
  const queue = `bulk-${coordinatorId}`;
  const specOf = (uniqueKey: string) => ({ queue, uniqueKey, handler: { handler: 'never-run' }, delayMs: DAY_MS });
  const submitted = await cluster.client.submitBatch(['named', 'spared', 'finished'].map(specOf));
  const [named = '', spared = '', finished = ''] = submitted.map(({ jobId }) => jobId);
  await cluster.client.cancel(finished);

  const client = new SynodClient({ addresses: [cluster.addressOf(coordinatorId)] });
  const { bulk } = client;
  const filter = { queue, uniqueKeys: ['named'] };
  const stale = (jobId: string) => ({ jobIds: [jobId], ifRevisions: [1_000] });
  const calls: [call: () => Promise<unknown>, obeyed: object][] = [
    [() => client.list(filter).next(), { value: { jobId: named } }],
    [() => bulk.count(filter), { total: 1 }],
    [() => bulk.cancel(stale(spared)), { jobIds: [] }],
    [() => bulk.change({ ...stale(spared), priority: 1 }), { jobIds: [] }],
    [() => bulk.retry({ ...stale(finished), filter: { states: ['cancelled'] } }), { jobIds: [] }],
    [() => bulk.delete(stale(finished)), { jobIds: [] }],
    [() => bulk.change({ jobIds: [spared], priority: 1, delayMs: 0 }), { jobIds: [spared] }],
    [() => bulk.delete({ jobIds: [finished], immediate: true }), { jobIds: [finished] }],
    [() => bulk.delete({ filter: { queue }, withoutRecord: true }), { jobIds: [] }],
    [() => bulk.cancel({ filter }), { jobIds: [named] }],
  ];
  try {
    for (const [call, obeyed] of calls) {
      if (isUpgraded) await expect(call()).resolves.toMatchObject(obeyed);
      else await expect(call()).rejects.toMatchObject(TOO_OLD);
    }
  } finally {
    client.close();
  }
  const states = await Promise.all([named, spared].map(async (jobId) => (await cluster.client.get(jobId)).state));
  expect(states).toEqual(isUpgraded ? ['cancelled', 'ready'] : ['waiting', 'waiting']);
}

async function checkPython(url: string, isUpgraded: boolean): Promise<void> {
  if (python === undefined) return;
  const program = join(ROOT, 'tools/e2e/src/upgrades/several_keys.py');
  // Compiling Celery takes seconds, so the bytecode is kept.
  const env = { SYNOD_ADDRESS: url, PYTHONDONTWRITEBYTECODE: '' };
  const { status, stdout, stderr } = await runToEnd(python, [program], { env });
  expect({ status, stderr }).toMatchObject({ status: 0 });
  expect(JSON.parse(stdout)).toEqual(
    isUpgraded
      ? { listed: 1, counted: 1, cancelled: 1, revoked: null, left: 1 }
      : { listed: 'refused', counted: 'refused', cancelled: 'refused', revoked: 'refused', left: 3 },
  );
}
