import type { LocalCluster } from '@synod/e2e';
import { checkpointsWritten } from '../backlog/separate-jobs.js';
import { watchStalls } from './stall-watch.js';
import type { Figure } from './stall-watch.js';
import { LIMIT_MS, untilTrue } from './waiting.js';

const SCHEDULE = 'nightly';
const FIRST_DAY_MS = Date.UTC(2015, 0, 1);
const DAY_MS = 86_400_000;
const RUNS_PER_BACKFILL = 365;

/** Deletes the cancelled runs of a schedule with one request. */
export async function measureBulkDeletion(cluster: LocalCluster, runs: number, stepCount: number): Promise<Figure[]> {
  const { bulk, queues, schedules } = cluster.client;
  const steps = Array.from({ length: stepCount }, (_, at) => ({ name: `t${at}`, job: { exec: { command: 'true' } } }));
  await schedules.set(SCHEDULE, { cron: '30 2 * * *', job: { workflow: { steps } } }, { paused: true });
  for (let day = 0; day < runs; day += RUNS_PER_BACKFILL) {
    const fromMs = FIRST_DAY_MS + day * DAY_MS;
    const toMs = fromMs + Math.min(RUNS_PER_BACKFILL, runs - day) * DAY_MS;
    await schedules.backfill(SCHEDULE, { fromMs, toMs, overlap: 'allowAll' });
  }
  await untilTrue('all steps to be ready', async () => (await queues.get('default')).ready >= runs * stepCount);
  const filter = { schedule: SCHEDULE };
  await untilTrue('all runs to be cancelled', async () => {
    await bulk.cancel({ filter }, { deadlineMs: LIMIT_MS });
    return (await bulk.count({ ...filter, states: ['cancelled'] })).total === runs;
  });
  await checkpointsWritten(cluster);

  return watchStalls(cluster, async () => {
    const startMs = performance.now();
    const { jobIds } = await bulk.delete({ filter }, { deadlineMs: LIMIT_MS });
    if (jobIds.length !== runs) throw new Error(`only ${jobIds.length} of ${runs} runs were deleted`);
    return [{ metric: 'until the answer', value: (performance.now() - startMs) / 1_000, unit: 's' }];
  });
}
