// The process that holds one system's TypeScript workers, one of each capacity.
import { openSync, writeSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { loadPackage } from '../peers/load-package.js';
import { connectToRedis } from '../peers/redis-client.js';
import { loadClient } from '../peers/synod.js';
import { CAPACITIES } from './contender.js';
import type { Payload, WorkerSettings } from './contender.js';

interface BullMq {
  readonly Worker: new (
    name: string,
    run: (job: { data: Payload }) => Promise<void>,
    options: object,
  ) => { waitUntilReady(): Promise<unknown> };
}

const { kind, address, packages, endsFile } = JSON.parse(process.argv[2] ?? '') as WorkerSettings;
const ends = openSync(endsFile, 'a');

async function wait({ waitMs }: Payload): Promise<void> {
  await pause(waitMs);
  writeSync(ends, `${performance.now()}\n`);
}

function startWorker(capacity: number): Promise<unknown> {
  const name = `${kind}-${capacity}`;
  if (kind === 'bullmq') {
    const { Worker } = loadPackage<BullMq>('bullmq', packages);
    const options = { connection: connectToRedis(address, packages), concurrency: capacity };
    return new Worker(name, ({ data }) => wait(data), options).waitUntilReady();
  }
  const { SynodWorker, defineHandler } = loadClient(packages);
  return new SynodWorker({
    addresses: [address],
    capacity,
    handlers: [defineHandler<Payload, void>(name).handler(({ payload }) => wait(payload))],
    ...(kind === 'prefetch' && { prefetch: true }),
  }).start();
}

void Promise.all(CAPACITIES.map(startWorker)).then(() => process.stdout.write('ready\n'));
