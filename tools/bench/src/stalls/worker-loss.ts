import type { LocalCluster } from '@synod/e2e';
import { CAPACITY_MAX } from '@synod/wire';
import { checkpointsWritten, submitSeparate } from '../backlog/separate-jobs.js';
import { withResources } from '../peers/resources.js';
import { Program, startHandlers } from '../programs.js';
import { watchStalls } from './stall-watch.js';
import type { Figure } from './stall-watch.js';
import { untilTrue } from './waiting.js';

export interface WorkerLoss {
  readonly attempts: number;
  /** The handler of `holding-worker.ts` that the jobs run. It decides what their journals hold. */
  readonly handler: 'plain' | 'steps' | 'calls';
  /** Whether the jobs become ready again, fail, or run again on the same worker after its restart. */
  readonly outcome: 'ready' | 'failed' | 'restarted';
}

const CALLED_JOBS_CAPACITY = 2_000;

/** Kills full workers, and watches until their attempts are lost. It takes as few workers as can hold the attempts. */
export function measureWorkerLoss(
  cluster: LocalCluster,
  { attempts, handler, outcome }: WorkerLoss,
): Promise<Figure[]> {
  const { addresses, client } = cluster;
  const workerCount = Math.ceil(attempts / CAPACITY_MAX);
  const capacity = String(attempts / workerCount);
  return withResources(async (keep) => {
    const startWorker = async (workerId: string) =>
      keep(await Program.start('holding-worker', [addresses.join(','), workerId, capacity]));
    const startWorkers = () => Promise.all(Array.from({ length: workerCount }, (_, at) => startWorker(`holder-${at}`)));

    const job = { handler: { handler }, ...(outcome === 'failed' && { maxLostAttempts: 1 }) };
    await submitSeparate(cluster, attempts, () => job);
    if (handler === 'calls') keep(await startHandlers(addresses, CALLED_JOBS_CAPACITY));
    const workers = await startWorkers();
    await checkpointsWritten(cluster);
    const { running } = await client.queues.get('default');
    if (running !== attempts) throw new Error(`only ${running} of ${attempts} attempts are running before the loss`);

    return watchStalls(cluster, async () => {
      const startMs = performance.now();
      await Promise.all(workers.map((worker) => worker.stop()));
      if (outcome === 'restarted') await startWorkers();
      else await untilTrue('all attempts to be lost', async () => (await client.queues.get('default')).running === 0);
      return [{ metric: `until all jobs are ${outcome}`, value: (performance.now() - startMs) / 1_000, unit: 's' }];
    });
  });
}
