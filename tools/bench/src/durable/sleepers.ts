import { SynodWorker } from '@synod/client';
import { LocalCluster, untilWithin } from '@synod/e2e';
import { heapMib, withProbes } from '../backlog/probes.js';
import { checkpointsWritten, payloadJob, PAYLOAD_HANDLER, submitSeparate } from '../backlog/separate-jobs.js';
import type { BacklogOptions } from '../backlog/separate-jobs.js';
import { withResources } from '../peers/resources.js';
import { ownMemoryMib } from '../process-costs.js';
import type { Row } from '../report.js';

const ID = 'c1';
const WORKER_CAPACITY = 2_000;
const SLEEP_MS = 30 * 86_400_000;
const LIMIT_MS = 3_600_000;
const MAX_HEAP_MIB_PER_MILLION = 150;

/** Lets jobs make two steps and fall asleep on one coordinator, and measures its memory before and after a restart. */
export function measureSleepers({ backlogJobs }: BacklogOptions): Promise<Row[]> {
  const scenario = `${backlogJobs} jobs sleep, with three journal entries each`;
  const atMost = MAX_HEAP_MIB_PER_MILLION * Math.max(1, backlogJobs / 1_000_000);
  return withResources(async (keep) => {
    const options = { coordinators: 1, agents: 0, coordinatorWrapper: withProbes, startLimitMs: LIMIT_MS };
    const cluster = keep(await LocalCluster.start(options));
    const memoryRows = async (when: string): Promise<Row[]> => {
      const { waiting } = await cluster.client.queues.get('default');
      return [
        { scenario, metric: `${when}: jobs not asleep`, value: backlogJobs - waiting, unit: '', atMost: 0 },
        { scenario, metric: `${when}: heap`, value: await heapMib(cluster, ID), unit: 'MiB', atMost },
        { scenario, metric: `${when}: anonymous memory`, value: ownMemoryMib(cluster.process(ID).pid), unit: 'MiB' },
      ];
    };

    await submitSeparate(cluster, backlogJobs, payloadJob);
    await runUntilAsleep(cluster, backlogJobs);
    await checkpointsWritten(cluster);
    const asleep = await memoryRows('asleep');

    await cluster.process(ID).end('SIGKILL');
    await cluster.startCoordinator(ID);
    await cluster.leader();
    return [...asleep, ...(await memoryRows('restarted'))];
  });
}

async function runUntilAsleep({ addresses, client }: LocalCluster, count: number): Promise<void> {
  const worker = new SynodWorker({
    addresses,
    capacity: WORKER_CAPACITY,
    handlers: {
      async [PAYLOAD_HANDLER]({ jobId, step, sleep }) {
        await step('charge', ({ key }) => ({ receipt: key }));
        await step('reserve', () => ({ reservation: jobId }));
        await sleep('cool-off', SLEEP_MS);
      },
    },
  });
  await worker.start();
  try {
    const areAsleep = async () => (await client.queues.get('default')).waiting === count || undefined;
    await untilWithin(`${count} jobs to sleep`, areAsleep, LIMIT_MS);
  } finally {
    await worker.stop();
  }
}
