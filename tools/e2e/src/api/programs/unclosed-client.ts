// Submits two jobs with a pause between them, and never closes its client.
// It fails if it is still alive when an idle stream might end by itself.
import { setTimeout } from 'node:timers/promises';
import { SynodClient } from '@synod/client';

const BELOW_IDLE_LIMIT_MS = 25_000;

async function main(): Promise<void> {
  const client = new SynodClient({ addresses: process.argv.slice(2) });
  const spec = { queue: 'unclosed', handler: { handler: 'nobody' } };
  await client.submit(spec);
  await setTimeout(1);
  await client.submit(spec);
  process.stdout.write('submitted');
  await setTimeout(BELOW_IDLE_LIMIT_MS, undefined, { ref: false });
  process.exitCode = 1;
}

void main();
