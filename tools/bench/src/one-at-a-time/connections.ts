import { majorityWait } from '../peers/bullmq.js';
import type { Place } from '../peers/job-library.js';
import { loadPackage } from '../peers/load-package.js';
import { connectToRedis } from '../peers/redis-client.js';
import { loadClient } from '../peers/synod.js';

/** A producer whose jobs a worker in the same process runs. Both stay connected until the process ends. */
export interface Connection {
  /** Resolves when the servers have acknowledged the job. */
  submit(payload: object): Promise<unknown>;
  /** Resolves when the job's result has arrived. */
  run(payload: object): Promise<unknown>;
}

export type Connect = (place: Place, handler: () => Promise<number>) => Promise<Connection>;

interface BullMq {
  readonly Queue: new (name: string, options: object) => { add(name: string, data: object): Promise<BullMqJob> };
  readonly QueueEvents: new (name: string, options: object) => Connecting;
  readonly Worker: new (name: string, run: () => Promise<number>, options: object) => Connecting;
}

interface BullMqJob {
  waitUntilFinished(events: Connecting): Promise<unknown>;
}

interface Connecting {
  waitUntilReady(): Promise<unknown>;
}

const NAME = 'noop';
const CAPACITY = 100;

const synod: Connect = async ({ addresses, packages }, handler) => {
  const { SynodClient, SynodWorker, defineHandler } = loadClient(packages);
  const noop = defineHandler<object, number>(NAME);
  const client = new SynodClient({ addresses });
  await new SynodWorker({ addresses, capacity: CAPACITY, handlers: [noop.handler(handler)] }).start();
  return {
    submit: (payload) => client.submit(noop.job(payload)),
    run: (payload) => client.run(noop.job(payload)),
  };
};

const bullmq: Connect = async ({ addresses, packages }, handler) => {
  const [address = ''] = addresses;
  const { Queue, QueueEvents, Worker } = loadPackage<BullMq>('bullmq', packages);
  const [host, port] = address.split(':');
  const connection = { host, port: Number(port) };
  const producer = connectToRedis(address, packages);
  const replicated = majorityWait(producer, addresses.length);
  const queue = new Queue(NAME, { connection: producer });
  const events = new QueueEvents(NAME, { connection });
  const worker = new Worker(NAME, handler, { connection, concurrency: CAPACITY });
  await Promise.all([events.waitUntilReady(), worker.waitUntilReady()]);
  return {
    submit: (payload) => queue.add(NAME, payload).then(replicated),
    run: async (payload) => {
      const job = await queue.add(NAME, payload);
      await Promise.all([replicated(), job.waitUntilFinished(events)]);
    },
  };
};

export const CONNECTIONS = { synod, bullmq };
