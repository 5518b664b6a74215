import { setTimeout as pause } from 'node:timers/promises';
import type { JobLibrary, Place } from './job-library.js';
import { loadPackage } from './load-package.js';
import { pollUntil } from './poll.js';

type PgBossClass = new (options: { connectionString: string; max: number }) => PgBoss;

interface PgBoss {
  start(): Promise<unknown>;
  stop(options: { graceful: boolean }): Promise<void>;
  createQueue(name: string): Promise<void>;
  send(name: string, data: object): Promise<unknown>;
  insert(jobs: readonly { name: string; data: object }[]): Promise<unknown>;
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
  async open(place, handler) {
    const producer = await started(place);
    const consumer = await started(place);
    const worker = new FetchingWorker(consumer, handler);
    return {
      add: (data) => producer.send(QUEUE, data),
      addBatch: (payloads) => producer.insert(payloads.map((data) => ({ name: QUEUE, data }))),
      settled: () => pollUntil(() => worker.activeJobs === 0),
      async close() {
        await worker.stop();
        await Promise.all([producer, consumer].map((boss) => boss.stop({ graceful: false })));
      },
    };
  },
};

async function started({ addresses: [primary = ''], packages }: Place): Promise<PgBoss> {
  const PgBoss = loadPackage<PgBossClass>('pg-boss', packages);
  const boss = new PgBoss({ connectionString: `postgres://bench@${primary}/postgres`, max: CONNECTIONS });
  boss.on('error', (error) => {
    throw error;
  });
  await boss.start();
  await boss.createQueue(QUEUE);
  return boss;
}

/** Fetches and completes jobs directly, because pg-boss's own workers wait half a second between fetches. */
class FetchingWorker {
  /** The number of jobs that are fetched, but not yet recorded as complete. */
  activeJobs = 0;
  private isStopping = false;
  private readonly fetchers: readonly Promise<void>[];

  constructor(
    private readonly boss: PgBoss,
    private readonly handler: () => Promise<void>,
  ) {
    this.fetchers = Array.from({ length: FETCHERS }, () => this.fetchUntilStopped());
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await Promise.all(this.fetchers);
  }

  private async fetchUntilStopped(): Promise<void> {
    while (!this.isStopping) {
      const jobs = await this.boss.fetch(QUEUE, { batchSize: FETCHED_JOBS });
      if (jobs.length === 0) await pause(POLL_INTERVAL_MS);
      else await this.run(jobs.map(({ id }) => id));
    }
  }

  private async run(ids: readonly string[]): Promise<void> {
    this.activeJobs += ids.length;
    await Promise.all(ids.map(() => this.handler()));
    await this.boss.complete(QUEUE, ids);
    this.activeJobs -= ids.length;
  }
}
