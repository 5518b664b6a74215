import { SynodWorker } from '@synod/client';
import { LocalCluster, untilWithin } from '@synod/e2e';
import { ownMemoryMib } from '../process-costs.js';
import { timed } from '../report.js';
import type { Row } from '../report.js';
import { measureEachBuild } from './each-build.js';
import { heapMib, longestTurnMs, withProbes } from './probes.js';
import { checkpointsWritten, numberOfPayload, payloadJob, PAYLOAD_HANDLER, submitSeparate } from './separate-jobs.js';
import type { BacklogOptions } from './separate-jobs.js';

export interface RestartOptions extends BacklogOptions {
  readonly beside: string | undefined;
}

const ID = 'c1';
const RUN_JOBS = 100_000;
const WORKER_CAPACITY = 500;
const SAMPLE_INTERVAL_MS = 100;
const LIMIT_MS = 1_800_000;

/** Fills one coordinator with waiting jobs, kills and restarts it, and runs the oldest jobs. */
export function measureRestart({ backlogJobs, beside }: RestartOptions): Promise<Row[]> {
  return measureEachBuild(beside, (apps) => measureBuild(apps, backlogJobs));
}

async function measureBuild(apps: string, backlogJobs: number): Promise<Row[]> {
  const cluster = await LocalCluster.start({
    apps,
    coordinators: 1,
    agents: 0,
    coordinatorWrapper: withProbes,
    startLimitMs: LIMIT_MS,
  });
  const scenario = `${backlogJobs} jobs of 200 bytes wait on one coordinator`;
  const rows: Row[] = [];
  const measure = async (what: string, work: () => Promise<unknown>): Promise<void> => {
    process.stderr.write(`${scenario}: ${what}\n`);
    let mostMib = 0;
    const sample = (): void => {
      mostMib = Math.max(mostMib, ownMemoryMib(cluster.process(ID).pid));
    };
    const sampler = setInterval(sample, SAMPLE_INTERVAL_MS);
    const turnMs = await longestTurnMs(cluster, ID, async () => {
      const { from, to } = await timed(work).finally(() => clearInterval(sampler));
      rows.push({ scenario, metric: what, value: (to - from) / 1_000, unit: 's' });
    });
    sample();
    rows.push(
      { scenario, metric: `${what}: longest turn`, value: turnMs, unit: 'ms' },
      { scenario, metric: `${what}: most anonymous memory`, value: mostMib, unit: 'MiB' },
      { scenario, metric: `${what}: heap afterwards`, value: await heapMib(cluster, ID), unit: 'MiB' },
    );
  };
  try {
    await measure('submit', async () => {
      await submitSeparate(cluster, backlogJobs, payloadJob);
      await checkpointsWritten(cluster);
    });
    await cluster.process(ID).end('SIGKILL');
    await measure('restart', async () => {
      await cluster.startCoordinator(ID);
      await cluster.leader();
    });
    const { ready } = await cluster.client.queues.get('default');
    rows.push({ scenario, metric: 'jobs lost', value: backlogJobs - ready, unit: '', atMost: 0 });
    await measure('search all by label', () => cluster.client.list({ labels: { absent: 'yes' } }).next());
    await measure('explain the newest', async () => {
      for await (const { jobId } of cluster.client.list()) return cluster.client.explain(jobId);
      throw new Error('no job is listed');
    });
    const count = Math.min(RUN_JOBS, backlogJobs);
    await measure(`run ${count}`, async () => {
      const misplaced = (await runOldest(cluster, count)).filter((number, at) => number !== at);
      rows.push({ scenario, metric: 'jobs started out of order', value: misplaced.length, unit: '', atMost: 0 });
    });
    return rows;
  } catch (error) {
    cluster.keepDirectory();
    throw error;
  } finally {
    await cluster.stop();
  }
}

/** Runs at least `count` jobs. Returns the numbers in the payloads of the first `count`, in the order of their starts. */
async function runOldest(cluster: LocalCluster, count: number): Promise<number[]> {
  const started: number[] = [];
  const worker = new SynodWorker({
    addresses: cluster.addresses,
    capacity: WORKER_CAPACITY,
    handlers: {
      [PAYLOAD_HANDLER]: ({ payload }) => {
        started.push(numberOfPayload(payload));
        return Promise.resolve(undefined);
      },
    },
  });
  await worker.start();
  try {
    await untilWithin(`${count} jobs to run`, () => Promise.resolve(started.length >= count || undefined), LIMIT_MS);
  } finally {
    await worker.stop();
  }
  return started.slice(0, count);
}
