import { SynodWorker } from '@synod/client';
import type { DurableMethods } from '@synod/client';
import { CALLED_JOBS_MAX, JOURNAL_MAX_BYTES } from '@synod/wire';

const STEPS = 20;
/** This leaves room in the journal for the names of the steps. */
const STEP_RESULT = 'x'.repeat(Math.floor(JOURNAL_MAX_BYTES / STEPS) - 20);

/**
 * A worker process whose handlers fill their journals and then never return. It prints a line once all of its slots hold
 * such an attempt. Usage: `node holding-worker.cjs ADDRESSES WORKER_ID CAPACITY`.
 */
async function main(): Promise<void> {
  const [addresses = '', workerId = '', capacity = ''] = process.argv.slice(2);
  let held = 0;
  const hold = (): Promise<never> => {
    held += 1;
    if (held === Number(capacity)) process.stdout.write('full\n');
    return new Promise(() => undefined);
  };
  const worker = new SynodWorker({
    addresses: addresses.split(','),
    workerId,
    capacity: Number(capacity),
    handlers: {
      plain: hold,
      async steps({ step }: DurableMethods) {
        for (let at = 0; at < STEPS; at += 1) await step(`s${at}`, () => STEP_RESULT);
        return hold();
      },
      async calls({ callAll }: DurableMethods) {
        const jobs = Array.from({ length: CALLED_JOBS_MAX }, () => ({ handler: { handler: 'noop' } }));
        await callAll('all', jobs);
        return hold();
      },
    },
  });
  worker.on('lost', () => {
    process.stderr.write('the worker has lost an attempt before it was killed: measure on a quieter machine\n');
    process.exit(1);
  });
  await worker.start();
}

void main();
