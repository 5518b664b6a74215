import { setTimeout as pause } from 'node:timers/promises';
import { LocalCluster, untilWithin } from '@synod/e2e';
import { startHandlers } from '../programs.js';
import type { Row } from '../report.js';
import { checkpointsWritten, submitSeparate } from './separate-jobs.js';
import { measurePlanning } from './planning.js';
import { memoryOf } from './probes.js';
import type { Memory } from './probes.js';

export interface BacklogOptions {
  /** The number of distinct jobs in the backlog. */
  readonly backlogJobs: number;
}

const COORDINATORS = 3;
const SIZES = [1_000, 10_000, 100_000, 1_000_000];
const WORKERS = 200;
const MANY_WORKERS = 2_000;
const MANY_QUEUES = 1_000;
const ROUNDS = 50;
/** How long to wait for the garbage from the submissions to be collected before measuring memory. */
const SETTLE_MS = 20_000;
const HANDLER_CAPACITY = 4_000;
/** How many jobs are run to measure the throughput at each backlog size. */
const ENDED_JOBS = 20_000;
const LIMIT_MS = 600_000;

/** Measures the cost of a backlog: the memory of real coordinators, and the planner's time as the backlog grows. */
export async function measureBacklog({ backlogJobs }: BacklogOptions): Promise<Row[]> {
  return [...(await planningRows(backlogJobs)), ...(await clusterRows(backlogJobs))];
}

async function planningRows(most: number): Promise<Row[]> {
  const rows: Row[] = [];
  const measure = async (what: string, backlog: number, queues: number, workers: number): Promise<void> => {
    const figures = await measurePlanning({ backlog, queues, workers, rounds: ROUNDS });
    const scenario = `planning, ${backlog} jobs wait, ${what}`;
    rows.push({ scenario, metric: 'for a planned job, median', value: figures.perJobUs, unit: 'us' });
    rows.push({ scenario, metric: 'longest slice', value: figures.longestSliceMs, unit: 'ms' });
    const ownMs = figures.longestOwnSliceMs;
    rows.push({ scenario, metric: 'longest slice, less collections of garbage', value: ownMs, unit: 'ms' });
  };
  for (const size of SIZES.filter((it) => it <= most)) await measure(`${WORKERS} workers`, size, 1, WORKERS);
  const largest = Math.min(most, SIZES.at(-1) ?? 0);
  await measure(`${MANY_WORKERS} workers`, largest, 1, MANY_WORKERS);
  await measure(`${WORKERS} workers, ${MANY_QUEUES} queues`, largest, MANY_QUEUES, WORKERS);
  return rows;
}

async function clusterRows(backlogJobs: number): Promise<Row[]> {
  const cluster = await LocalCluster.start({ coordinators: COORDINATORS, agents: 0 });
  try {
    const rows = memoryRows('no jobs', cluster, await cluster.leader());
    const emptyRate = await endRate(cluster, ENDED_JOBS);
    await submitSeparate(cluster, backlogJobs);
    await cluster.allHealthy(LIMIT_MS);
    await checkpointsWritten(cluster);
    await pause(SETTLE_MS);
    const what = `${backlogJobs} separate jobs wait`;
    rows.push(...memoryRows(what, cluster, await cluster.leader()));
    const fullRate = await endRate(cluster, ENDED_JOBS);
    const scenario = 'jobs of a handler that end, the others wait for another';
    rows.push({ scenario, metric: 'with no backlog', value: emptyRate, unit: '1/s' });
    rows.push({ scenario, metric: `while ${what}`, value: fullRate, unit: '1/s' });
    rows.push(...(await passRows(cluster)));
    return rows;
  } finally {
    await cluster.stop();
  }
}

/** Runs `count` no-op jobs and returns the jobs per second, from the first submission to the last completion. */
async function endRate(cluster: LocalCluster, count: number): Promise<number> {
  const handlers = await startHandlers(cluster.addresses, HANDLER_CAPACITY);
  const submitter = cluster.client.submitter({ maxBatchJobs: 100, maxInFlightBatches: 64, maxPendingJobs: count });
  try {
    const before = performance.now();
    const batches = Array.from({ length: count / 100 }, () =>
      submitter.submitMany(Array.from({ length: 100 }, () => ({ handler: { handler: 'noop' }, queue: 'ends' }))),
    );
    await Promise.all(batches);
    await untilWithin(
      'all to end',
      async () => {
        const queue = (await cluster.client.queues.list()).find((it) => it.queue === 'ends');
        return queue === undefined || queue.ready + queue.running + queue.waiting === 0 ? true : undefined;
      },
      LIMIT_MS,
    );
    return count / ((performance.now() - before) / 1_000);
  } finally {
    await submitter.close();
    await handlers.stop();
  }
}

/** Reads from the leader's metrics how often the planner ran, and how many of those runs took longer than 10 ms. */
async function passRows(cluster: LocalCluster): Promise<Row[]> {
  const metrics = await (await fetch(`${cluster.httpOf(await cluster.leader())}/metrics`)).text();
  const read = (name: string): number =>
    Number(
      metrics
        .split('\n')
        .find((line) => line.startsWith(`synod_planner_pass_duration_seconds_${name} `))
        ?.split(' ')[1],
    );
  const passes = read('count');
  const scenario = 'passes of the leader’s planner';
  return [
    { scenario, metric: 'all', value: passes, unit: '' },
    { scenario, metric: 'longer than 10 ms', value: passes - read('bucket{le="0.01"}'), unit: '' },
  ];
}

/** Reports the memory of the leader and of the follower that uses the most. */
function memoryRows(what: string, cluster: LocalCluster, leader: string): Row[] {
  const followers = cluster.coordinatorIds().filter((id) => id !== leader);
  const of = (role: string, memory: Memory): Row[] => {
    const scenario = `memory of the ${role}, ${what}`;
    return [
      { scenario, metric: 'resident', value: memory.residentMib, unit: 'MiB' },
      { scenario, metric: 'its own, without mapped files', value: memory.ownMib, unit: 'MiB' },
      { scenario, metric: 'most that was resident', value: memory.peakMib, unit: 'MiB' },
    ];
  };
  const [most] = followers.map((id) => memoryOf(cluster, id)).sort((a, b) => b.residentMib - a.residentMib);
  if (most === undefined) throw new Error('there is no follower');
  return [...of('leader', memoryOf(cluster, leader)), ...of('follower', most)];
}
