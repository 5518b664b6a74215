import { randomInt } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { LocalCluster, untilWithin } from '@synod/e2e';
import { timed } from '../report.js';
import type { Row } from '../report.js';
import { longestTurnMs, withProbes } from './probes.js';
import { payloadJob, submitSeparate } from './separate-jobs.js';
import type { BacklogOptions } from './separate-jobs.js';

/** These jobs are submitted first, to estimate by when all others can be submitted. */
const SAMPLE_JOBS = 100_000;
const ESTIMATE_MARGIN = 1.4;
/** The leader is watched from this long before the first job is due. */
const WATCH_AHEAD_MS = 3_000;
const LIMIT_MS = 1_800_000;

/** Lets a whole backlog fall due within one second, in random order, and watches whether the leader stays. */
export async function measureFlood({ backlogJobs }: BacklogOptions): Promise<Row[]> {
  const cluster = await LocalCluster.start({ coordinators: 3, agents: 0, coordinatorWrapper: withProbes });
  try {
    const sample = await timed(() => submitSeparate(cluster, SAMPLE_JOBS, payloadJob));
    const dueMs = Date.now() + Math.ceil(((sample.to - sample.from) / SAMPLE_JOBS) * backlogJobs * ESTIMATE_MARGIN);
    await submitSeparate(cluster, backlogJobs, (number) => ({
      ...payloadJob(number),
      runAtMs: dueMs + randomInt(1_000),
    }));
    const waiting = async () => (await cluster.client.queues.get('default')).waiting;
    const scenario = `${await waiting()} jobs fall due in one second`;
    await pause(Math.max(0, dueMs - WATCH_AHEAD_MS - Date.now()));
    const leader = await cluster.leader();
    const ballot = async () => JSON.stringify((await cluster.status()).members.find(({ id }) => id === leader)?.ballot);
    const ballotBefore = await ballot();

    const turnMs = await longestTurnMs(cluster, leader, () =>
      untilWithin('all jobs to be ready', async () => (await waiting()) === 0 || undefined, LIMIT_MS),
    );
    return [
      { scenario, metric: 'until all are ready', value: (Date.now() - dueMs) / 1_000, unit: 's' },
      { scenario, metric: 'longest turn of the leader', value: turnMs, unit: 'ms' },
      { scenario, metric: 'lead lost', value: Number((await ballot()) !== ballotBefore), unit: '', atMost: 0 },
    ];
  } finally {
    await cluster.stop();
  }
}
