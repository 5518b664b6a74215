// A worker whose handler makes five durable steps. It appends a line to the file in its first argument when a step's
// function starts, and another when the step returns to the handler. Appends are atomic, so all workers share the file.
// With `--hang`, the first job to reach its last step stays in that step, so that killing the worker interrupts a step.
import { appendFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { defineHandler, SynodWorker } from '@synod/client';
import { STEP_COUNT, type TraceLine } from '../trace.js';

const [traceFile = '', flag] = process.argv.slice(2);
let isHangDue = flag === '--hang';
/** How long a step works, so that faults hit steps that are under way. */
const STEP_WORK_MS = 20;

function trace(line: TraceLine): void {
  appendFileSync(traceFile, `${JSON.stringify(line)}\n`);
}

const traced = defineHandler('traced').handler(async ({ jobId, attempt, step }) => {
  const values: number[] = [];
  for (let index = 0; index < STEP_COUNT; index += 1) {
    const value = await step(`step-${index}`, async ({ key }) => {
      const hangs = isHangDue && index === STEP_COUNT - 1;
      if (hangs) isHangDue = false;
      trace({ event: 'started', jobId, attempt, index, key, hangs });
      await (hangs ? new Promise(() => undefined) : pause(STEP_WORK_MS));
      return attempt;
    });
    trace({ event: 'returned', jobId, attempt, index, value });
    values.push(value);
  }
  return values;
});

void new SynodWorker({ workerId: process.env['WORKER_ID'] ?? '', capacity: 25, handlers: [traced] }).start();
