import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { defineHandler, SynodWorker } from '@synod/client';
import { browserHandlers, closeBrowsers } from './with-browser.mjs';
import { esbuildHandlers } from './with-esbuild.mjs';
import { closePools, pgHandlers } from './with-pg.mjs';
import { undiciHandlers } from './with-undici.mjs';

const POLL_INTERVAL_MS = 50;

const pid = defineHandler('pid').handler(() => process.pid);

/** A healthy job that runs until the file `gate` exists. */
const neighbour = defineHandler('neighbour').handler(async ({ payload, signal }) => {
  while (!existsSync(payload.gate)) await setTimeout(POLL_INTERVAL_MS, undefined, { signal });
  return process.pid;
});

const worker = new SynodWorker({
  workerId: process.env.WORKER_ID,
  // The neighbour takes one slot, so a slot that is not given back stops all further jobs.
  capacity: 2,
  handlers: [pid, neighbour, ...pgHandlers, ...undiciHandlers, ...esbuildHandlers, ...browserHandlers],
  onStop: async () => {
    closeBrowsers();
    await closePools();
  },
});
process.once('SIGTERM', () => worker.stop());
worker.start();
