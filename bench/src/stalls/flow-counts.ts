import type { JobSpec } from '@synod/client';
import type { LocalCluster } from '@synod/e2e';
import { payloadJob, submitSeparate } from '../backlog/separate-jobs.js';
import { watchStep } from './stall-watch.js';
import type { Figure } from './stall-watch.js';

const QUEUE = 'counted';
const JOBS_PER_FLOW = 50;
const JOB = { queue: QUEUE, handler: { handler: 'unserved' } };
const FLOW: JobSpec = {
  queue: QUEUE,
  workflow: {
    steps: [
      { name: 'child', job: JOB },
      { name: 'parent', job: JOB, needs: { child: 'succeeded' } },
    ],
  },
};

/** Counts and lists the waiting parents of a queue that has `jobs` plain jobs, and an open flow for every 50 of them. */
export async function measureFlowCounts(cluster: LocalCluster, jobs: number): Promise<Figure[]> {
  const { steps } = cluster.client;
  const flows = Math.ceil(jobs / JOBS_PER_FLOW);
  await submitSeparate(cluster, jobs, (number) => ({ ...payloadJob(number), queue: QUEUE }));
  await submitSeparate(cluster, flows, () => FLOW);
  const { jobId } = await cluster.client.submit(FLOW);
  const filter = { queue: QUEUE, labels: {} };
  const lastPage = { oldestFirst: true, offset: flows, count: 20 };
  return [
    ...(await watchStep(cluster, 'count waiting parents', () => steps.countWaiting(filter))),
    ...(await watchStep(cluster, 'list their last page', () => steps.listWaiting(filter, lastPage))),
    ...(await watchStep(cluster, "count a parent's children", () => steps.needs(jobId, 'parent', []))),
  ];
}
