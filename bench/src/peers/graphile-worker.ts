import { setTimeout as pause } from 'node:timers/promises';
import type { JobLibrary, Place } from './job-library.js';
import { loadPackage } from './load-package.js';

interface GraphileWorker {
  makeWorkerUtils(options: { preset: Preset }): Promise<WorkerUtils>;
  run(options: { preset: Preset; taskList: Record<string, () => Promise<void>> }): Promise<Runner>;
  readonly Logger: new (factory: () => () => void) => object;
}

interface Preset {
  readonly worker: {
    readonly connectionString: string;
    readonly maxPoolSize: number;
    readonly logger: object;
    readonly concurrentJobs?: number;
    readonly localQueue?: { readonly size: number };
    readonly completeJobBatchDelay?: number;
  };
}

interface WorkerUtils {
  migrate(): Promise<void>;
  addJob(identifier: string, payload: object): Promise<unknown>;
  addJobs(jobs: readonly { identifier: string; payload: object }[]): Promise<unknown>;
  withPgClient<T>(use: (client: PgClient) => Promise<T>): Promise<T>;
  release(): Promise<void>;
}

interface PgClient {
  query(text: string): Promise<{ readonly rows: readonly { readonly left: boolean }[] }>;
}

interface Runner {
  readonly events: { on(event: 'job:complete', listener: () => void): void };
}

const TASK = 'noop';
const CONNECTIONS = 10;
const CONCURRENCY = 100;
const POLL_INTERVAL_MS = 5;
/** Checks for unfinished jobs. graphile-worker deletes a job's row when the job finishes. */
const SOME_LEFT = 'select exists (select from graphile_worker._private_jobs) as left';

export const graphileWorker: JobLibrary = {
  async submit(place) {
    const library = loadPackage<GraphileWorker>('graphile-worker', place.packages);
    const utils = await library.makeWorkerUtils({ preset: { worker: connectionOf(library, place) } });
    const job = { identifier: TASK, payload: {} };
    return {
      add: (jobs) => (jobs === 1 ? utils.addJob(TASK, {}) : utils.addJobs(Array.from({ length: jobs }, () => job))),
      async settled() {
        const someLeft = async (client: PgClient): Promise<boolean> => {
          const { rows } = await client.query(SOME_LEFT);
          return rows[0]?.left ?? false;
        };
        while (await utils.withPgClient(someLeft)) await pause(POLL_INTERVAL_MS);
      },
      close: () => utils.release(),
    };
  },

  /** Runs a worker that fetches jobs and records their completion in batches. */
  async serve(place, onEnded) {
    const library = loadPackage<GraphileWorker>('graphile-worker', place.packages);
    const worker = {
      ...connectionOf(library, place),
      concurrentJobs: CONCURRENCY,
      localQueue: { size: 5 * CONCURRENCY },
      completeJobBatchDelay: 0,
    };
    const runner = await library.run({ preset: { worker }, taskList: { [TASK]: () => Promise.resolve() } });
    runner.events.on('job:complete', () => onEnded(1));
  },
};

function connectionOf(
  { Logger }: GraphileWorker,
  { address }: Place,
): { connectionString: string; maxPoolSize: number; logger: object } {
  const silent = new Logger(() => () => undefined);
  return { connectionString: `postgres://bench@${address}/postgres`, maxPoolSize: CONNECTIONS, logger: silent };
}
