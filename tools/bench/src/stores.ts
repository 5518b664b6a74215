import { setTimeout as pause } from 'node:timers/promises';
import { SynodClient } from '@synod/client';
import { RealServer, redisKind, sentinelKind } from '@synod/conformance';
import { LocalCluster, untilWithin } from '@synod/e2e';
import { followOutboundTls } from '@synod/rpc';
import { openRedisTaskStore } from '@synod/task-store';
import { JOB } from './life/run-jobs.js';
import { startHandlers } from './programs.js';
import type { Row } from './report.js';

const BATCH = 100;
const HANDLER_CAPACITY = 4_000;
const MAX_UNENDED = 20_000;
/** How long Redis stays out of memory. */
const FULL_MS = 5_000;
const KEPT_FOR_MS = 86_400_000;
const PAGE = 10_000;
const CATCH_UP_LIMIT_MS = 60_000;

/**
 * Streams many finished jobs into a Redis with a replica. Meanwhile Redis runs out of memory for some seconds, is
 * killed so that the replica takes over, and is killed again. Checks that every job is in Redis at the end.
 */
export async function measureStores({ jobs = 1_000_000 }: { readonly jobs: number | undefined }): Promise<Row[]> {
  const first = await RealServer.start(redisKind());
  const second = await RealServer.start(redisKind('--replicaof', `127.0.0.1 ${String(first.port)}`));
  const sentinel = await RealServer.start(sentinelKind(first.port));
  const url = `redis://127.0.0.1:${String(sentinel.port)}?sentinel=main`;
  const cluster = await LocalCluster.start({ coordinators: 3, agents: 0, coordinatorArgs: ['--task-store', url] });
  const handlers = await startHandlers(cluster.addresses, HANDLER_CAPACITY);
  const faults = [
    async () => {
      await first.ask('CONFIG SET maxmemory 1');
      await pause(FULL_MS);
      await first.ask('CONFIG SET maxmemory 0');
    },
    async () => {
      await first.kill();
      await first.start();
    },
    async () => {
      await second.kill();
      await second.start();
    },
  ];
  try {
    const { clusterId } = await cluster.client.clusterStatus();
    const store = openRedisTaskStore({ url, followTls: followOutboundTls, name: clusterId, keptForMs: KEPT_FOR_MS });
    const before = performance.now();
    const ids = await submitAll(cluster, jobs, faults);
    await untilWithin(
      'all jobs have ended',
      async () => (await unended(cluster.client)) === 0 || undefined,
      CATCH_UP_LIMIT_MS,
    );
    const ended = performance.now();
    await untilWithin(
      'Redis has them',
      async () => (await store.stats()).records >= ids.size || undefined,
      CATCH_UP_LIMIT_MS,
    );
    const caughtUp = performance.now();
    const found = await idsIn(store);
    await store.close();
    const row = (metric: string, value: number, unit: string): Row => ({ scenario: 'stores', metric, value, unit });
    return [
      row('jobs', ids.size / ((ended - before) / 1_000), '1/s'),
      row('ended', ids.size, 'jobs'),
      { ...row('missing in Redis', [...ids].filter((id) => !found.has(id)).length, 'jobs'), atMost: 0 },
      { ...row('in Redis, and never submitted', [...found].filter((id) => !ids.has(id)).length, 'jobs'), atMost: 0 },
      row('the last one is there after', (caughtUp - ended) / 1_000, 's'),
    ];
  } finally {
    await handlers.stop();
    await cluster.stop();
    await Promise.all([first, second, sentinel].map((server) => server.dispose()));
  }
}

/** Submits jobs in batches, and triggers the faults at evenly spaced points of the submission. */
async function submitAll(
  cluster: LocalCluster,
  jobs: number,
  faults: readonly (() => Promise<void>)[],
): Promise<ReadonlySet<string>> {
  const client = new SynodClient({ addresses: cluster.addresses });
  const submitter = client.submitter({ maxBatchJobs: BATCH, maxInFlightBatches: 64, maxPendingJobs: MAX_UNENDED });
  const ids = new Set<string>();
  const startedFaults: Promise<void>[] = [];
  for (let sent = 0; sent < jobs;) {
    const batches = Math.ceil(Math.min(MAX_UNENDED / 2, jobs - sent) / BATCH);
    const batch = Array.from({ length: BATCH }, () => JOB);
    const answers = await Promise.all(Array.from({ length: batches }, () => submitter.submitMany(batch)));
    for (const jobId of answers.flat()) ids.add(jobId);
    sent += batches * BATCH;
    const next = faults[startedFaults.length];
    if (next !== undefined && sent > (jobs * (startedFaults.length + 1)) / (faults.length + 1))
      startedFaults.push(next());
    await untilWithin(
      'room for more',
      async () => (await unended(client)) < MAX_UNENDED / 2 || undefined,
      CATCH_UP_LIMIT_MS,
    );
  }
  await Promise.all(startedFaults);
  await submitter.close();
  client.close();
  return ids;
}

async function unended(client: SynodClient): Promise<number> {
  const { waiting = 0, ready = 0, assigned = 0, running = 0 } = (await client.clusterStatus()).jobsByState;
  return waiting + ready + assigned + running;
}

/** The ids of the jobs in the store, excluding any whose record is missing. */
async function idsIn(store: ReturnType<typeof openRedisTaskStore>): Promise<ReadonlySet<string>> {
  const ids = new Set<string>();
  for (let before: { beforeJobId?: string } = {}; ;) {
    const page = await store.listRecords({ ...before, limit: PAGE });
    for (const { jobId, bytes } of page) if (bytes !== undefined) ids.add(jobId);
    const last = page.at(-1);
    if (last === undefined || page.length < PAGE) return ids;
    before = { beforeJobId: last.jobId };
  }
}
