import type * as BullMq from 'bullmq';
import type { Place } from '../peers/job-library.js';
import { loadPackage } from '../peers/load-package.js';
import { range } from '../range.js';

export type Backend = 'redis' | 'synod';

interface SynodBackend {
  useSynod(options: object): void;
}

/** Creates BullMQ's objects on one backend. They stay open until the process ends. */
export class BullMqApplication {
  private readonly bullmq: typeof BullMq;
  private readonly connection: BullMq.ConnectionOptions;
  private queueCount = 0;

  constructor(backend: Backend, { addresses, packages }: Place) {
    const { hostname, port } = new URL(`redis://${addresses[0]}`);
    this.connection = { host: hostname, port: Number(port) };
    this.bullmq = loadPackage<typeof BullMq>('bullmq', packages);
    if (backend === 'synod') loadPackage<SynodBackend>('@synod/client/bullmq', packages).useSynod({ addresses });
  }

  /** Returns a new queue with `count` small jobs. */
  async queue(count = 0, options: (index: number) => BullMq.JobsOptions = () => ({})): Promise<BullMq.Queue> {
    const queue = new this.bullmq.Queue(this.newQueueName(), { connection: this.connection });
    await queue.waitUntilReady();
    if (count > 0) {
      await queue.addBulk(range(count).map((index) => ({ name: 'job', data: { index }, opts: options(index) })));
    }
    return queue;
  }

  /** Returns a new queue in which `count` jobs have reached this state. */
  async finishedQueue(count: number, state: 'completed' | 'failed'): Promise<BullMq.Queue> {
    const queue = await this.queue(count);
    await this.work(queue, count, state, () => {
      return state === 'completed' ? Promise.resolve(1) : Promise.reject(new Error('planned failure'));
    });
    return queue;
  }

  /** Runs a worker until it has brought `count` jobs into this state. */
  async work(
    { name }: BullMq.Queue,
    count: number,
    state: 'completed' | 'failed',
    processor: BullMq.Processor,
  ): Promise<void> {
    const worker = new this.bullmq.Worker(name, processor, { connection: this.connection, concurrency: 50 });
    let remaining = count;
    await new Promise<void>((resolve, reject) => {
      worker.on('error', reject);
      worker.on(state === 'completed' ? 'failed' : 'completed', () => reject(new Error(`a job has not ${state}`)));
      worker.on(state, () => {
        remaining -= 1;
        if (remaining === 0) resolve();
      });
    });
    await worker.close();
  }

  /** Adds flows whose children all wait. Returns the parents and their queue. */
  async openFlows(count: number, childCount: number): Promise<{ queue: BullMq.Queue; parents: BullMq.Job[] }> {
    const queue = await this.queue();
    const childQueueName = this.newQueueName();
    const children = range(childCount).map(() => ({ name: 'child', queueName: childQueueName }));
    const producer = new this.bullmq.FlowProducer({ connection: this.connection });
    const flows = await producer.addBulk(range(count).map(() => ({ name: 'parent', queueName: queue.name, children })));
    return { queue, parents: flows.map(({ job }) => job) };
  }

  /** Starts a worker on a new, empty queue. */
  async startIdleWorker(): Promise<void> {
    const options = { connection: this.connection };
    await new this.bullmq.Worker(this.newQueueName(), () => Promise.resolve(), options).waitUntilReady();
  }

  private newQueueName(): string {
    this.queueCount += 1;
    return `queue-${this.queueCount}`;
  }
}
