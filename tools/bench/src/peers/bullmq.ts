import type { JobLibrary } from './job-library.js';
import { loadPackage } from './load-package.js';
import { pollUntil } from './poll.js';
import { connectToRedis } from './redis-client.js';
import type { RedisClient } from './redis-client.js';
import { sharedWait } from './shared-wait.js';

interface BullMq {
  readonly Queue: new (name: string, options: { connection: RedisClient; defaultJobOptions: object }) => Queue;
  readonly Worker: new (
    name: string,
    run: () => Promise<void>,
    options: { connection: RedisClient; concurrency: number },
  ) => Worker;
}

interface Queue {
  add(name: string, data: object): Promise<unknown>;
  addBulk(jobs: readonly { name: string; data: object }[]): Promise<unknown>;
  getActiveCount(): Promise<number>;
  close(): Promise<void>;
}

interface Worker {
  waitUntilReady(): Promise<unknown>;
  close(): Promise<void>;
}

const QUEUE = 'noop';
const CONCURRENCY = 200;
const NO_TIMEOUT = 0;

export const bullmq: JobLibrary = {
  async open({ addresses, packages }, handler) {
    const { Queue, Worker } = loadPackage<BullMq>('bullmq', packages);
    const [primary = ''] = addresses;
    const producerConnection = connectToRedis(primary, packages);
    const workerConnection = connectToRedis(primary, packages);
    const queue = new Queue(QUEUE, { connection: producerConnection, defaultJobOptions: { removeOnComplete: true } });
    const worker = new Worker(QUEUE, handler, { connection: workerConnection, concurrency: CONCURRENCY });
    await worker.waitUntilReady();
    const submissionsReplicated = majorityWait(producerConnection, addresses.length);
    const endsReplicated = majorityWait(workerConnection, addresses.length);
    return {
      add: (data) => queue.add(QUEUE, data).then(submissionsReplicated),
      addBatch: (payloads) =>
        queue.addBulk(payloads.map((data) => ({ name: QUEUE, data }))).then(submissionsReplicated),
      async settled() {
        await pollUntil(async () => (await queue.getActiveCount()) === 0);
        await endsReplicated();
      },
      async close() {
        await worker.close();
        await queue.close();
        await Promise.all([producerConnection.quit(), workerConnection.quit()]);
      },
    };
  },
};

/**
 * Returns a function that waits until a majority of the servers has the connection's writes. `WAIT` blocks the whole
 * connection, so callers share it rather than queue up behind each other's.
 */
export function majorityWait(connection: RedisClient, servers: number): () => Promise<unknown> {
  const replicas = Math.floor(servers / 2);
  return replicas === 0 ? () => Promise.resolve() : sharedWait(() => connection.wait(replicas, NO_TIMEOUT));
}
