// The process that holds one system's TypeScript workers, one of each capacity.
import { openSync, writeSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { machineMs } from '../one-at-a-time/machine-time.js';
import { loadClient } from '../peers/synod.js';
import { startBullMqWorker } from './bullmq-program.js';
import type { Payload, WorkerSettings } from './contender.js';

const settings = JSON.parse(process.argv[2] ?? '') as WorkerSettings;
const { kind, capacities, address, packages, endsFile } = settings;
const ends = openSync(endsFile, 'a');

async function wait({ waitMs, customer }: Payload): Promise<void> {
  const startMs = machineMs();
  await pause(waitMs);
  writeSync(ends, `${machineMs()} ${startMs} ${customer}\n`);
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

void Promise.all(capacities.map(startWorker)).then(() => process.stdout.write('ready\n'));
