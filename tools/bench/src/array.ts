import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { SynodWorker } from '@synod/client';
import type { HandlerContext, SynodClient } from '@synod/client';
import { LocalCluster } from '@synod/e2e';
import { BuildCluster, THIS_BUILD } from './life/build-cluster.js';
import { JOB, runJobs } from './life/run-jobs.js';
import { latencyRows, median, timed } from './report.js';
import type { Row } from './report.js';

const SCENARIO = 'array';
const SUBMISSIONS = 200;
const BATCH = 100;
const JOBS_OF_ROUND = 30_000;

const row = (metric: string, value: number, unit: string): Row => ({ scenario: SCENARIO, metric, value, unit });

/**
 * Compares the throughput of one large array of no-op jobs with ordinary jobs on the same cluster. Then runs a second
 * array and kills the leader halfway.
 */
export async function measureArray({ jobs: size = 1_000_000 }: { readonly jobs: number | undefined }): Promise<Row[]> {
  return [...(await measureRate(size)), ...(await measureFailover(size))];
}

async function measureRate(size: number): Promise<Row[]> {
  const build = await BuildCluster.start(THIS_BUILD);
  const { client } = build;
  const round = async (): Promise<number> => {
    const seconds = await runJobs(client, JOBS_OF_ROUND, BATCH);
    await build.quiet();
    return JOBS_OF_ROUND / seconds;
  };
  try {
    // The first round is a warm-up.
    await round();
    const rates = [await round(), await round()];
    const { from, to } = await timed(() => runArray(client, size));
    await build.quiet();
    const ofJobs = median([...rates, await round(), await round()]);
    const ofArray = (1_000 * size) / (to - from);
    return [
      { ...row('run through', ofJobs, '1/s'), contender: `jobs in batches of ${BATCH}` },
      { ...row('run through', ofArray, '1/s'), contender: `an array of ${size}`, times: ofArray / ofJobs },
      ...latencyRows(SCENARIO, 'accepted', await acceptances(client, size)),
    ];
  } finally {
    await build.stop();
  }
}

async function runArray(client: SynodClient, size: number): Promise<void> {
  const { parts } = await client.wait((await client.submit({ ...JOB, array: size })).jobId);
  if (parts?.succeeded !== size) throw new Error(`of ${size} indexes, ${parts?.succeeded} succeeded`);
}

/** Measures how long it takes to submit an array. Each array is cancelled and finished before the next is submitted. */
async function acceptances(client: SynodClient, size: number): Promise<number[]> {
  const latenciesMs: number[] = [];
  while (latenciesMs.length < SUBMISSIONS) {
    const since = performance.now();
    const { jobId } = await client.submit({ ...JOB, array: size });
    latenciesMs.push(performance.now() - since);
    await client.cancel(jobId);
    await client.wait(jobId);
  }
  return latenciesMs;
}

/** Runs a job array, kills the leader halfway, and counts the array's tasks that never ran or ran more than once. */
async function measureFailover(size: number): Promise<Row[]> {
  const cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
  const runs = new Uint8Array(size);
  let killed: Promise<unknown> | undefined;
  const noop = ({ arrayIndex: index = 0 }: HandlerContext): void => {
    runs[index] = (runs[index] ?? 0) + 1;
    if (index >= size / 2)
      killed ??= cluster.leader().then((id) => process.kill(cluster.pids().get(id) as number, 'SIGKILL'));
  };
  const worker = new SynodWorker({ addresses: cluster.addresses, capacity: 4_000, handlers: { noop } });
  try {
    await cluster.allHealthy();
    await worker.start();
    await runArray(cluster.client, size);
    await killed;
    // A checkpoint file never shrinks, so its final size is an upper bound on the size of the state during the run.
    const checkpointSizes = cluster.coordinatorIds().map((id) => bytesIn(join(cluster.dataOf(id), 'image')));
    return [
      { ...row('largest checkpoint', Math.max(...checkpointSizes) / 2 ** 20, 'MiB'), atMost: 64 },
      { ...row('leader killed halfway: lost', runs.filter((count) => count === 0).length, 'indexes'), atMost: 0 },
      { ...row('leader killed halfway: doubled', runs.filter((count) => count > 1).length, 'indexes'), atMost: 0 },
    ];
  } finally {
    await worker.stop({ graceMs: 0 });
    await cluster.stop();
  }
}

function bytesIn(directory: string): number {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return names.reduce((sum, name) => sum + 512 * statSync(join(directory, name)).blocks, 0);
}
