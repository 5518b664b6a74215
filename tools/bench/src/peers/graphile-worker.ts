import type { JobLibrary } from './job-library.js';
import { loadPackage } from './load-package.js';
import { pollUntil } from './poll.js';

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
  addJob(identifier: string, payload: object): Promise<unknown>;
  addJobs(jobs: readonly { identifier: string; payload: object }[]): Promise<unknown>;
  withPgClient<T>(use: (client: PgClient) => Promise<T>): Promise<T>;
  release(): Promise<void>;
}

interface PgClient {
  query(text: string): Promise<{ readonly rows: readonly unknown[] }>;
}

interface Runner {
  stop(): Promise<void>;
}

const TASK = 'noop';
const CONNECTIONS = 10;
const CONCURRENCY = 100;
/** Finds an unfinished job. graphile-worker deletes a job's row when the job finishes. */
const UNFINISHED_JOB = 'select id from graphile_worker._private_jobs limit 1';

export const graphileWorker: JobLibrary = {
  /** The worker fetches jobs and records their completion in batches, as the library's performance guide advises. */
  async open({ addresses: [primary = ''], packages }, handler) {
    const library = loadPackage<GraphileWorker>('graphile-worker', packages);
    const connection = {
      connectionString: `postgres://bench@${primary}/postgres`,
      maxPoolSize: CONNECTIONS,
      logger: new library.Logger(() => () => undefined),
    };
    const utils = await library.makeWorkerUtils({ preset: { worker: connection } });
    const worker = {
      ...connection,
      concurrentJobs: CONCURRENCY,
      localQueue: { size: 5 * CONCURRENCY },
      completeJobBatchDelay: 0,
    };
    const runner = await library.run({ preset: { worker }, taskList: { [TASK]: handler } });
    return {
      add: (payload) => utils.addJob(TASK, payload),
      addBatch: (payloads) => utils.addJobs(payloads.map((payload) => ({ identifier: TASK, payload }))),
      settled: () =>
        pollUntil(async () => {
          const { rows } = await utils.withPgClient((client) => client.query(UNFINISHED_JOB));
          return rows.length === 0;
        }),
      async close() {
        await runner.stop();
        await utils.release();
      },
    };
  },
};
