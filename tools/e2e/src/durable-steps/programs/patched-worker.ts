// A worker for `patches.spec.ts`, with the old or the new code of an order. `patched_worker.py` is its twin.
import { appendFileSync } from 'node:fs';
import { defineHandler, SynodWorker } from '@synod/client';

const { CODE, TRACE_FILE = '', WORKER_ID = '' } = process.env;

const handler = defineHandler<{ hangsAt: string }>('order').handler(async (context) => {
  const { payload, jobId, attempt, step, patched, waitForSignal } = context;

  /** Notes that the job has come to a point. The first attempt stays at its point until the worker is killed. */
  async function pass(point: string): Promise<void> {
    appendFileSync(TRACE_FILE, `${JSON.stringify({ jobId, point })}\n`);
    if (attempt === 1 && point.startsWith(payload.hangsAt)) await new Promise(() => undefined);
  }

  await step('reserve', () => pass('reserve'));
  await pass('before the patch');
  const charge = CODE === 'new' && (await patched('tax')) ? 'charge with tax' : 'charge';
  await pass('after the patch');
  await step(charge, () => pass(charge));
  await pass('before the wait');
  await waitForSignal('delivered');
});

const worker = new SynodWorker({ workerId: WORKER_ID, capacity: 8, handlers: [handler] });
void worker.start();
