// The BullMQ program, which is the same on Redis and on Synod.
import { randomUUID } from 'node:crypto';
import { loadPackage } from '../peers/load-package.js';
import { connectToRedis } from '../peers/redis-client.js';
import type { Application, Contender, Payload, WorkerSettings } from './contender.js';

interface BullMq {
  readonly Queue: new (name: string, options: object) => Queue;
  readonly Worker: new (
    name: string,
    run: (job: { data: Payload }) => Promise<void>,
    options: object,
  ) => { waitUntilReady(): Promise<unknown> };
  setDefaultBackendFactory(factory: undefined): void;
}

interface Queue {
  addBulk(jobs: readonly object[]): Promise<unknown>;
  pause(): Promise<void>;
  resume(): Promise<void>;
  close(): Promise<void>;
}

interface SynodBackend {
  useSynod(options: object): void;
}

/** Chooses the backend of the queues and workers that are created next. Returns the connection to Redis, if any. */
function selectBackend({ kind, address, packages }: WorkerSettings) {
  if (kind === 'bullmq-redis') {
    loadPackage<BullMq>('bullmq', packages).setDefaultBackendFactory(undefined);
    return connectToRedis(address, packages);
  }
  const backend = loadPackage<SynodBackend>('@synod/client/bullmq', packages);
  const limitKey = kind === 'bullmq-fair' ? ({ data }: { data: Payload }) => data.customer : undefined;
  backend.useSynod({ addresses: [address], limitKey });
  return undefined;
}

export function startBullMqWorker(
  settings: WorkerSettings,
  concurrency: number,
  run: (payload: Payload) => Promise<void>,
): Promise<unknown> {
  const { Worker } = loadPackage<BullMq>('bullmq', settings.packages);
  const options = { connection: selectBackend(settings) ?? {}, concurrency };
  return new Worker(`${settings.kind}-${concurrency}`, ({ data }) => run(data), options).waitUntilReady();
}

/** Returns the contenders that feed the workers with these settings: one without job ids, and one with them. */
export function bullMqContenders(name: string, settings: WorkerSettings): Contender[] {
  return [
    bullMqContender(name, settings, () => ({ attempts: 3 })),
    bullMqContender(`${name}, jobId`, settings, () => ({ attempts: 3, jobId: randomUUID() })),
  ];
}

export function bullMqContender(name: string, settings: WorkerSettings, jobOptions: () => object): Application {
  const { Queue } = loadPackage<BullMq>('bullmq', settings.packages);
  const add = (queue: Queue, payloads: readonly Payload[]) =>
    queue.addBulk(payloads.map((data) => ({ name: 'wait', data, opts: jobOptions() })));

  async function withQueue(capacity: number, work: (queue: Queue) => Promise<unknown>): Promise<void> {
    const redis = selectBackend(settings);
    const queue = new Queue(`${settings.kind}-${capacity}`, { connection: redis ?? {} });
    try {
      await work(queue);
    } finally {
      await queue.close();
      await redis?.quit();
    }
  }

  return {
    name,
    submit: (capacity, payloads) => withQueue(capacity, (queue) => add(queue, payloads)),
    releaseBacklog: (capacity, payloads) =>
      withQueue(capacity, async (queue) => {
        await queue.pause();
        await add(queue, payloads);
        await queue.resume();
      }),
  };
}
