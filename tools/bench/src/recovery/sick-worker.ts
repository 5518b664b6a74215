import { setTimeout as pause } from 'node:timers/promises';
import type { Job } from '@synod/client';
import { guardPidOf, limitOpenFiles, LocalCluster, mountMissing, SmallDisk, SteadyLoad, until } from '@synod/e2e';
import { timed } from '../report.js';
import type { Row } from '../report.js';
import { promisedTime } from './promised-time.js';

const VICTIM = 'w3';
const DISK_MIB = 64;
/** The time between job submissions, which gives 50 jobs a second. */
const LOAD_INTERVAL_MS = 20;
const FAULT_MS = 10_000;
const BACK_WITHIN_MS = 10_000;
const LONGEST_WAIT_MS = 5_000;

/**
 * Measures how the cluster copes with an unhealthy worker. One of three workers first gets a full disk, and is later
 * prevented from opening files. For each fault, this measures how soon the worker recovers, and how long the jobs that
 * it couldn't start wait to run on another worker.
 */
export async function measureSickWorker(): Promise<Row[]> {
  const missing = mountMissing();
  if (missing !== undefined) {
    process.stderr.write(`skipped  sick worker: ${missing}\n`);
    return [];
  }
  const cluster = await LocalCluster.create({ coordinators: 3, agents: 3 });
  const disk = SmallDisk.mount(cluster.dataOf(VICTIM), DISK_MIB);
  const spec = { exec: { command: 'true' } };
  const load = new SteadyLoad({ addresses: cluster.addresses, clients: 3, intervalMs: LOAD_INTERVAL_MS, spec });
  try {
    await cluster.startAll();
    load.start();
    const limitFiles = (most: number): void =>
      limitOpenFiles([cluster.process(VICTIM).pid, guardPidOf(cluster, VICTIM)], most);
    disk.leaveFree(0);
    const afterFullDiskMs = await timeToReturnMs(cluster, () => disk.leaveFree(DISK_MIB * 2 ** 20));
    limitFiles(5);
    const afterNoFilesMs = await timeToReturnMs(cluster, () => limitFiles(1_000));
    await load.stop();
    const jobs: Job[] = [];
    for (const jobId of load.jobIds) jobs.push(await cluster.client.wait(jobId));
    const givenBack = jobs.filter(({ attempts }) => attempts.length > 1);
    const longestWaitMs = Math.max(0, ...givenBack.map(waitMs));
    return [
      promisedTime('worker with a full disk', 'takes work again after', afterFullDiskMs, BACK_WITHIN_MS),
      promisedTime('worker without open files', 'takes work again after', afterNoFilesMs, BACK_WITHIN_MS),
      { scenario: 'sick worker', metric: 'jobs given back', value: givenBack.length, unit: '' },
      promisedTime('sick worker', 'longest wait of a job given back', longestWaitMs, LONGEST_WAIT_MS),
    ];
  } finally {
    load.abort();
    await cluster.processes.get(VICTIM)?.end('SIGTERM');
    disk.unmount();
    await cluster.stop();
  }
}

/** Leaves the worker unhealthy for a while, removes the fault, and returns the time until it accepts work again. */
async function timeToReturnMs(cluster: LocalCluster, cure: () => void): Promise<number> {
  const untilScheduling = (wanted: string): Promise<true> =>
    until(
      `${VICTIM} to be ${wanted}`,
      async () => (await cluster.client.worker(VICTIM)).scheduling === wanted || undefined,
    );
  await untilScheduling('draining');
  await pause(FAULT_MS);
  cure();
  const { from, to } = await timed(() => untilScheduling('active'));
  return to - from;
}

/** The time from a job's submission to the start of its last attempt. */
function waitMs({ submittedAtMs, attempts }: Job): number {
  return (attempts.at(-1)?.startedAtMs ?? 0) - submittedAtMs;
}
