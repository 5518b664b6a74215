// A worker that handles the messages of unique keys in batches, and traces each batch in the file in its first argument.
// After SIGUSR2, it kills itself in the middle of its next batch.
import { appendFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { defineHandler, SynodWorker } from '@synod/client';
import type { ConsumerLine, NumberedMessage } from '../consumer-trace.js';

/** How long a batch takes, so that a second holder of its key would overlap with it. */
const BATCH_WORK_MS = 20;
/** Short, so that jobs often end just when a message arrives. */
const IDLE_MS = 50;

const [traceFile = ''] = process.argv.slice(2);
const workerId = process.env['WORKER_ID'] ?? '';
let isKillDue = false;
process.on('SIGUSR2', () => (isKillDue = true));

function trace(line: ConsumerLine): void {
  appendFileSync(traceFile, `${JSON.stringify(line)}\n`);
}

const consumer = defineHandler<{ uniqueKey: string; restarts: boolean }>('consumer').handler(async (context) => {
  const { payload, jobId, attempt } = context;
  const received = await context.receive('batch', { max: 7, timeoutMs: IDLE_MS });
  if (received.length === 0) return;
  const messages = received.map(({ data }) => data as NumberedMessage);
  await context.step('handle', async ({ key }) => {
    const batch = { workerId, uniqueKey: payload.uniqueKey, jobId, attempt, stepKey: key, messages };
    trace({ event: 'started', ...batch });
    if (isKillDue) {
      trace({ event: 'killed', workerId });
      process.kill(process.pid, 'SIGKILL');
    }
    await pause(BATCH_WORK_MS);
    trace({ event: 'ended', ...batch });
  });
  // A handler that just returns relies on the cluster to pass its unread messages on to a new job.
  if (payload.restarts) await context.restart(payload);
});

void new SynodWorker({ workerId, capacity: 10, handlers: [consumer] }).start();
