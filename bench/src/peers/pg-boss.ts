import { setTimeout as pause } from 'node:timers/promises';
import type { JobLibrary, Place } from './job-library.js';
import { loadPackage } from './load-package.js';

type PgBossClass = new (options: { connectionString: string; max: number }) => PgBoss;

interface PgBoss {
  start(): Promise<unknown>;
  stop(): Promise<void>;
  createQueue(name: string): Promise<void>;
  send(name: string, data: object): Promise<unknown>;
  insert(jobs: readonly { name: string }[]): Promise<unknown>;
  fetch(name: string, options: { batchSize: number }): Promise<readonly { id: string }[]>;
  complete(name: string, ids: readonly string[]): Promise<unknown>;
  on(event: 'error', listener: (error: Error) => void): void;
}

const QUEUE = 'noop';
const CONNECTIONS = 10;
const FETCHERS = 2;
const FETCHED_JOBS = 500;
const POLL_INTERVAL_MS = 20;

export const pgBoss: JobLibrary = {
  async submit(place) {
    const boss = await started(place);
    const job = { name: QUEUE };
    return {
      add: (jobs) => (jobs === 1 ? boss.send(QUEUE, {}) : boss.insert(Array.from({ length: jobs }, () => job))),
      close: () => boss.stop(),
    };
  },

  /** Fetches and completes jobs directly, because pg-boss's own workers wait half a second between fetches. */
  async serve(place, onEnded) {
    const boss = await started(place);
    for (let fetcher = 0; fetcher < FETCHERS; fetcher++) void fetchForEver(boss, onEnded);
  },
};

async function started(place: Place): Promise<PgBoss> {
  const PgBoss = loadPackage<PgBossClass>('pg-boss', place.packages);
  const boss = new PgBoss({ connectionString: `postgres://bench@${place.address}/postgres`, max: CONNECTIONS });
  boss.on('error', (error) => {
    throw error;
  });
  await boss.start();
  await boss.createQueue(QUEUE);
  return boss;
}

async function fetchForEver(boss: PgBoss, onEnded: (jobs: number) => void): Promise<never> {
  for (;;) {
    const jobs = await boss.fetch(QUEUE, { batchSize: FETCHED_JOBS });
    if (jobs.length === 0) {
      await pause(POLL_INTERVAL_MS);
      continue;
    }
    await boss.complete(
      QUEUE,
      jobs.map(({ id }) => id),
    );
    onEnded(jobs.length);
  }
}
