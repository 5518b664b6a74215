import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { defineHandler, SynodWorker, type Job } from '@synod/client';
import { until, type LocalCluster } from '../index.js';
import { RacingCallers, type Call } from './racing-callers.js';

const KEYS = Array.from({ length: 100 }, (_, index) => `branch-${index}`);
const SUBMISSIONS_PER_KEY = 3;
/** How long a stopped handler goes on, so that a successor which didn't wait for it would overlap. */
const WIND_DOWN_MS = 100;
const build = defineHandler<string>('build', { queue: 'builds', onDuplicate: 'cancel' });

/** Races submissions with the policy `cancel` while leaders die, and expects each key's newest job to run alone. */
export async function expectNewestJobsToWin(
  cluster: LocalCluster,
  prepareFailover: () => Promise<() => Promise<void>>,
): Promise<void> {
  const addresses = cluster.coordinatorIds().map((id) => cluster.addressOf(id));
  const runningByKey = new Map<string, string>();
  const overlaps: string[] = [];
  let letJobsEnd = (): void => undefined;
  const mayEnd = new Promise<void>((resolve) => (letJobsEnd = resolve));
  const handler = build.handler(async ({ jobId, payload: key, signal }) => {
    if (runningByKey.has(key)) overlaps.push(`${jobId} started beside ${runningByKey.get(key)}`);
    runningByKey.set(key, jobId);
    if (!signal.aborted) await Promise.race([mayEnd, once(signal, 'abort')]);
    await setTimeout(WIND_DOWN_MS);
    if (runningByKey.get(key) === jobId) runningByKey.delete(key);
    signal.throwIfAborted();
  });

  const newestByKey = new Map<string, string>();
  const submit =
    (key: string): Call =>
    async (client) => {
      const { jobId } = await client.submit(build.job(key, { uniqueKey: key }));
      // Job ids sort by creation.
      if (jobId > (newestByKey.get(key) ?? '')) newestByKey.set(key, jobId);
    };
  const calls = KEYS.flatMap((key) => Array<Call>(SUBMISSIONS_PER_KEY).fill(submit(key)));
  const areNewestRunning = () => KEYS.every((key) => runningByKey.get(key) === newestByKey.get(key));

  const worker = new SynodWorker({ addresses, handlers: [handler], capacity: 2 * KEYS.length, log: false });
  const callers = new RacingCallers(addresses);
  try {
    await worker.start();
    for (let round = 0; round < 2; round += 1) {
      await callers.race(calls, await prepareFailover());
      await until('the newest job of each key to run', () => areNewestRunning() || undefined);
    }
    letJobsEnd();
    const newestIds = [...newestByKey.values()];
    await Promise.all(newestIds.map((jobId) => cluster.client.wait(jobId)));
    const jobs: Job[] = [];
    for await (const job of cluster.client.list({ queue: 'builds' })) jobs.push(job);
    const notCancelled = jobs.filter(({ state }) => state !== 'cancelled').map(({ jobId, state }) => [jobId, state]);
    expect(Object.fromEntries(notCancelled)).toEqual(Object.fromEntries(newestIds.map((id) => [id, 'succeeded'])));
    expect(jobs.length).toBeGreaterThanOrEqual(2 * KEYS.length);
    expect(overlaps).toEqual([]);
  } finally {
    callers.close();
    await worker.stop({ graceMs: 0 });
  }
}
