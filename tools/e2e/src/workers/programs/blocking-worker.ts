// A worker whose handlers misbehave. Its first argument holds further options as JSON.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { defineHandler, SynodWorker, type SynodWorkerOptions } from '@synod/client';

function blockUntilExists(file: string): void {
  const neverChanged = new Int32Array(new SharedArrayBuffer(4));
  while (!existsSync(file)) Atomics.wait(neverChanged, 0, 0, 20);
}

/** Blocks the event loop until the file in its payload exists. */
const block = defineHandler<string>('block').handler(({ payload }) => blockUntilExists(payload));

/** Blocks until the first file in its payload exists. Then it ignores its signal, and waits for the second. */
const blockAndWait = defineHandler<[string, string]>('blockAndWait').handler(async ({ payload: [first, second] }) => {
  blockUntilExists(first);
  while (!existsSync(second)) await pause(20);
});

const echo = defineHandler('echo').handler(({ payload }) => payload);

/** Fails, and leaves work behind whose errors nobody handles. */
const abandon = defineHandler('abandon').handler(({ signal }) => {
  void pause(3_600_000, undefined, { signal });
  spawn('sleep', ['3600'], { signal });
  throw new Error('out of paper');
});

/** Leaves an error uncaught, in the way that its payload names. */
const uncaught = defineHandler<string>('uncaught').handler(({ payload, signal }) => {
  const fail = (): never => {
    throw new Error(`uncaught in ${payload}`);
  };
  switch (payload) {
    case 'a timer':
      return new Promise((resolve) => setTimeout(() => resolve(fail()), 0));
    case 'an event':
      return new Promise((resolve) => spawn('no-such-program').on('exit', resolve));
    case 'a promise':
      void Promise.resolve().then(fail);
      return pause(3_600_000, undefined, { signal });
    default:
      return void setTimeout(fail, 0);
  }
});

const options = JSON.parse(process.argv[2] ?? '{}') as Partial<SynodWorkerOptions>;
const worker = new SynodWorker({
  ...options,
  workerId: process.env['WORKER_ID'] ?? '',
  handlers: [block, blockAndWait, echo, abandon, uncaught],
});
process.once('SIGTERM', () => void worker.stop());
process.once('SIGHUP', () => {
  throw new Error('an error of the program itself');
});
process.once('SIGUSR2', () => void Promise.reject(new Error('a rejection of the program itself')));
void worker.start();
