import { SynodWorker } from '@synod/client';

/**
 * A worker process that serves the no-op handler. Usage: `node handlers.cjs ADDRESSES CAPACITY [CREDENTIALS as JSON]`.
 */
async function main(): Promise<void> {
  const [addresses = '', capacity = '1000', credentials = '{}'] = process.argv.slice(2);
  const worker = new SynodWorker({
    addresses: addresses.split(','),
    ...(JSON.parse(credentials) as object),
    workerId: 'bench-handlers',
    capacity: Number(capacity),
    handlers: { noop: () => Promise.resolve(undefined) },
  });
  await worker.start();
  process.stdout.write('ready\n');
  process.once('SIGTERM', () => void worker.stop().then(() => process.exit(0)));
}

void main();
