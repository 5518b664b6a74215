import { setTimeout as pause } from 'node:timers/promises';
import type { LocalCluster } from '@synod/e2e';
import { payloadJob, submitSeparate } from '../backlog/separate-jobs.js';
import { withResources } from '../peers/resources.js';
import { startHandlers } from '../programs.js';
import { timed } from '../report.js';
import { watchStalls } from './stall-watch.js';
import type { Figure } from './stall-watch.js';
import { untilTrue } from './waiting.js';

/** These jobs are submitted first, to estimate by when all others can be submitted. */
const SAMPLE_JOBS = 30_000;
const ESTIMATE_MARGIN = 1.5;
/** The other queue's job is due this long after the flood. */
const OTHER_JOB_AFTER_MS = 100;
const WATCH_AHEAD_MS = 1_000;

/** Lets a queue's jobs fall due at once, and measures how late a job of another queue is that falls due just after. */
export function measureDueJobs(cluster: LocalCluster, count: number): Promise<Figure[]> {
  const { addresses, client } = cluster;
  return withResources(async (keep) => {
    keep(await startHandlers(addresses, 1));
    const sample = await timed(() => submitSeparate(cluster, SAMPLE_JOBS, payloadJob));
    const dueMs = Date.now() + Math.ceil(((sample.to - sample.from) / SAMPLE_JOBS) * count * ESTIMATE_MARGIN);
    await submitSeparate(cluster, count, (number) => ({ ...payloadJob(number), queue: 'flood', runAtMs: dueMs }));
    const runAtMs = dueMs + OTHER_JOB_AFTER_MS;
    const { jobId } = await client.submit({ handler: { handler: 'noop' }, queue: 'other', runAtMs });
    if (Date.now() > dueMs)
      throw new Error('the jobs fell due before all were submitted: measure on a quieter machine');
    await pause(Math.max(0, dueMs - WATCH_AHEAD_MS - Date.now()));

    return watchStalls(cluster, async () => {
      await client.wait(jobId);
      const lateMs = Date.now() - runAtMs;
      await untilTrue('all jobs to be ready', async () => (await client.queues.get('flood')).waiting === 0);
      return [
        { metric: "the other queue's job is late by", value: lateMs / 1_000, unit: 's' },
        { metric: 'until all are ready', value: (Date.now() - dueMs) / 1_000, unit: 's' },
      ];
    });
  });
}
