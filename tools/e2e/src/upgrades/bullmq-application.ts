import type * as Bullmq from 'bullmq';
import type { FlowJob, Job, JobsOptions, Processor, Queue } from 'bullmq';
import { until } from '../harness/until.js';

const HOUR_MS = 3_600_000;
export const EACH_SECOND = { every: 1_000 };
export const YEARLY = { pattern: '0 9 1 1 *', tz: 'Asia/Tokyo', startDate: '2090-06-01' };
const connection = {};

/** The options of the jobs that are stored with an id, by the jobs' names. */
export const WITH_IDS: Record<string, JobsOptions> = {
  'job id': { jobId: 'order-1' },
  deduplicated: { deduplication: { id: 'simple' } },
  throttled: { deduplication: { id: 'throttle', ttl: HOUR_MS } },
  debounced: { deduplication: { id: 'debounce', ttl: HOUR_MS, extend: true, replace: true }, delay: HOUR_MS },
};

/** Creates the objects of one copy of BullMQ, and closes them. */
export class Application {
  private readonly opened: { close(): Promise<void> }[] = [];

  constructor(private readonly bullmq: typeof Bullmq) {}

  queue(name: string): Queue {
    const queue = new this.bullmq.Queue(name, { connection });
    this.opened.push(queue);
    return queue;
  }

  work(queueName: string, processor: Processor): void {
    this.opened.push(new this.bullmq.Worker(queueName, processor, { connection }));
  }

  async addFlow(flow: FlowJob): Promise<void> {
    const producer = new this.bullmq.FlowProducer({ connection });
    this.opened.push(producer);
    await producer.add(flow);
  }

  async close(): Promise<void> {
    await Promise.all(this.opened.splice(0).map((closable) => closable.close()));
  }
}

/** Returns a flow whose root sums to 3. Its children are in the queues `childQueues`. */
export function flowOf(
  jobId: string,
  queueName: string,
  childQueues: readonly [string, string],
  childIds: string[] = [],
): FlowJob {
  const children = childQueues.map((name, index) => ({
    name: 'child',
    queueName: name,
    data: index + 1,
    opts: { jobId: childIds[index] ?? '' },
  }));
  return { name: 'root', queueName, data: 0, opts: { jobId }, children };
}

/** Returns the sum of the job's data and its children's values. */
export async function sum(job: Job): Promise<number> {
  const values = Object.values(await job.getChildrenValues<number>());
  return values.reduce((total, value) => total + value, job.data as number);
}

export async function untilCounts(queue: Queue, expected: Record<string, number>): Promise<void> {
  await until(`the counts of ${queue.name}`, async () => {
    const counts = await queue.getJobCounts();
    if (Object.entries(expected).every(([state, count]) => counts[state] === count)) return true;
    throw new Error(`the counts are ${JSON.stringify(counts)}`);
  });
}

/** Lets a release's backend store unfinished jobs, flows and schedulers. */
export async function storeUnfinished(released: Application): Promise<void> {
  await released.queue('jobs').add('retrying', 'stored', { attempts: 2, backoff: HOUR_MS });
  released.work('jobs', async (job) => {
    await job.log('first attempt');
    throw new Error('not yet');
  });
  await released.addFlow(flowOf('half-done', 'flows', ['early-children', 'flows']));
  released.work('early-children', sum);
  await untilCounts(released.queue('jobs'), { delayed: 1 });
  await untilCounts(released.queue('early-children'), { completed: 1 });
  await released.close();

  const options = { waiting: {}, prioritized: { priority: 5 }, delayed: { delay: HOUR_MS }, ...WITH_IDS };
  const jobs = released.queue('jobs');
  for (const [name, opts] of Object.entries(options)) await jobs.add(name, 'stored', opts);
  await released.addFlow(flowOf('not-started', 'flows', ['flows', 'flows']));
  const schedulers = released.queue('schedulers');
  await schedulers.upsertJobScheduler('tick', EACH_SECOND, { data: 'stored' });
  await schedulers.upsertJobScheduler('yearly', YEARLY, { data: 'yearly' });
  await released.close();
}
