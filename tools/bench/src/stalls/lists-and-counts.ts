import type { JobFilter, JobSpec } from '@synod/client';
import type { LocalCluster } from '@synod/e2e';
import { payloadJob, submitSeparate } from '../backlog/separate-jobs.js';
import { watchStep } from './stall-watch.js';
import type { Figure } from './stall-watch.js';

const QUEUE = 'listed';
const JOBS_PER_FLOW = 50;
const JOBS_PER_FINISHED_JOB = 10;
const PAGE_SIZE = 20;
const DAY_MS = 86_400_000;
/** More than the queue's record counts one by one. */
const PRIORITIES = Array.from({ length: 211 }, (_, index) => index + 1);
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

/** Lists and counts the jobs of a queue that has `jobs` unfinished jobs, and some finished jobs and open flows. */
export async function measureListsAndCounts(cluster: LocalCluster, jobs: number): Promise<Figure[]> {
  const { client } = cluster;
  const reads = client.bullmqReads;
  const finished = Math.ceil(jobs / JOBS_PER_FINISHED_JOB);
  const flows = Math.ceil(jobs / JOBS_PER_FLOW);
  await submitAndCancel(cluster, finished);
  await submitSeparate(cluster, jobs, delayedOrPrioritizedJob);
  await submitSeparate(cluster, flows, () => FLOW);
  const { jobId } = await client.submit(FLOW);

  async function readPage(filter: JobFilter): Promise<void> {
    let listed = 0;
    for await (const _job of client.list({ ...filter, queue: QUEUE, pageSize: PAGE_SIZE })) {
      listed += 1;
      if (listed === PAGE_SIZE) return;
    }
    throw new Error(`the list by ${String(filter.sort)} has only ${listed} jobs`);
  }
  const offset = Math.floor(jobs / 3);
  const parents = { queue: QUEUE, labels: {} };
  const steps = {
    'first sorted list, which builds the indexes': () => readPage({ sort: 'due' }),
    'late page by due time': () => readPage({ sort: 'due', offset }),
    'late page by priority': () => readPage({ sort: 'priority', prioritized: true, reverse: true, offset }),
    'last page of finished jobs': () =>
      readPage({ sort: 'finished', kept: true, states: ['cancelled'], offset: finished - PAGE_SIZE }),
    'count by due time and priority': () =>
      reads.countQueued({ queue: QUEUE, dueBeforeMs: Date.now() + 2 * DAY_MS, priorities: PRIORITIES }),
    'count waiting parents': () => reads.countWaitingSteps(parents),
    'last page of waiting parents': () =>
      reads.listWaitingSteps(parents, { oldestFirst: true, offset: flows, count: PAGE_SIZE }),
    "count a parent's children": () => reads.stepNeeds(jobId, 'parent', []),
  };
  const figures: Figure[] = [];
  for (const [name, work] of Object.entries(steps)) figures.push(...(await watchStep(cluster, name, work)));
  return figures;
}

/** Every second job is delayed. Neither the delays nor the priorities follow the order of submission. */
function delayedOrPrioritizedJob(number: number): JobSpec {
  const scattered = (number * 7_919) % DAY_MS;
  const place = number % 2 === 0 ? { delayMs: DAY_MS + scattered } : { priority: 1 + (scattered % PRIORITIES.length) };
  return { ...payloadJob(number), queue: QUEUE, ...place };
}

async function submitAndCancel(cluster: LocalCluster, count: number): Promise<void> {
  await submitSeparate(cluster, count, (number) => ({ ...payloadJob(number), queue: QUEUE, keep: { cancelled: {} } }));
  let hasMore = true;
  while (hasMore) hasMore = (await cluster.client.bulk.cancel({ filter: { queue: QUEUE } })).more;
}
