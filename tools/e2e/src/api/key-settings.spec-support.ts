import { defineHandler, SynodWorker } from '@synod/client';
import { until, type LocalCluster } from '../index.js';

const queue = 'plans';
const JOBS_PER_KEY = 4;
const KEYS = ['paused', 'resting', 'small', 'rated', 'usual', 'large'];
const HOUR_MS = 3_600_000;
const report = defineHandler<string>('report', { queue });

/** Gives keys their own limits and pauses, kills the leader, and expects each key to start just as many jobs as it may. */
export async function expectKeysToKeepTheirSettings(
  cluster: LocalCluster,
  failOver: () => Promise<void>,
): Promise<void> {
  const { client } = cluster;
  const { queues } = client;
  const submit = (limitKey: string) => client.submit(report.job(limitKey, { limitKey }));
  const startedKeys: string[] = [];
  let letJobsEnd = (): void => undefined;
  const mayEnd = new Promise<void>((resolve) => (letJobsEnd = resolve));
  const handler = report.handler(async ({ payload: key }) => {
    startedKeys.push(key);
    await mayEnd;
  });

  await queues.set(queue, { maxRunningPerKey: 2 });
  await queues.pauseKey(queue, 'paused');
  await queues.pauseKey(queue, 'resting', { forMs: HOUR_MS });
  await queues.setKey(queue, 'small', { maxRunning: 1 });
  await queues.setKey(queue, 'rated', { rate: { tokens: 1, perMs: HOUR_MS, burst: 1 } });
  await queues.setKey(queue, 'large', { maxRunning: 3 });
  const jobs = await Promise.all(KEYS.flatMap((key) => Array.from({ length: JOBS_PER_KEY }, () => submit(key))));
  await failOver();

  const addresses = cluster.coordinatorIds().map((id) => cluster.addressOf(id));
  const worker = new SynodWorker({ addresses, handlers: [handler], capacity: 2 * jobs.length, log: false });
  try {
    // The queue assigns its oldest jobs first, so every job that may start is assigned before this one.
    await submit('last');
    await worker.start();
    await until('the last job to start', () => startedKeys.includes('last') || undefined);
    const running = await Promise.all(KEYS.map(async (key) => [key, (await queues.getKey(queue, key)).running]));
    expect(Object.fromEntries(running)).toEqual({ paused: 0, resting: 0, small: 1, rated: 1, usual: 2, large: 3 });

    letJobsEnd();
    await queues.resumeKey(queue, 'paused');
    await queues.resumeKey(queue, 'resting');
    await queues.resetKey(queue, 'rated');
    const finished = await Promise.all(jobs.map(({ jobId }) => client.wait(jobId)));
    expect(finished.map(({ state }) => state)).toEqual(jobs.map(() => 'succeeded'));
  } finally {
    letJobsEnd();
    await worker.stop({ graceMs: 0 });
  }
}
