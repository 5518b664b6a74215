// The process that holds one system's TypeScript workers, one of each capacity.
import { openSync, writeSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { loadClient } from '../peers/synod.js';
import { startBullMqWorker } from './bullmq-program.js';
import { CAPACITIES } from './contender.js';
import type { Payload, WorkerSettings } from './contender.js';

const settings = JSON.parse(process.argv[2] ?? '') as WorkerSettings;
const { kind, address, packages, endsFile } = settings;
const ends = openSync(endsFile, 'a');

async function wait({ waitMs }: Payload): Promise<void> {
  await pause(waitMs);
  writeSync(ends, `${performance.now()}\n`);
}

function startWorker(capacity: number): Promise<unknown> {
  if (kind.startsWith('bullmq')) return startBullMqWorker(settings, capacity, wait);
  const name = `${kind}-${capacity}`;
  const { SynodWorker, defineHandler } = loadClient(packages);
  return new SynodWorker({
    addresses: [address],
    capacity,
    handlers: [defineHandler<Payload, void>(name).handler(({ payload }) => wait(payload))],
    ...(kind === 'no-prefetch' && { prefetch: false }),
  }).start();
}

void Promise.all(CAPACITIES.map(startWorker)).then(() => process.stdout.write('ready\n'));
