import { setTimeout as pause } from 'node:timers/promises';
import { RealServer, redisKind } from '@synod/conformance';
import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import type { Row } from '../report.js';
import { BuildCluster, buildsBeside, COORDINATORS, THIS_BUILD } from './build-cluster.js';
import { measureLatency } from './latency.js';
import { runJobs } from './run-jobs.js';

export interface LifeOptions {
  readonly rounds: number;
  /** The number of jobs per round. Default: 10,000. */
  readonly jobs: number | undefined;
  /** The number of jobs that each cluster runs before measuring starts. */
  readonly warmUp: number;
  /** The path of another built checkout of Synod, to measure in the same run for comparison. */
  readonly beside: string | undefined;
}

const WARM_UP_BATCH = 100;
const IDLE_MS = 10_000;
const RATE = 'jobs';
const CPU = "coordinators' CPU for each job";
const LEADER_CPU = "leader's CPU for each job";
const IDLE_CPU = 'CPU of a coordinator';

/**
 * Measures throughput over the whole life of a job, from submission to completion by a no-op handler in another
 * process. The cluster has three coordinators, which flush to disk before they respond. Each timed round lasts from the
 * first submission until the last job is reported as finished. When two builds are compared, each has its own cluster,
 * and they are measured in turn.
 */
export async function measureLife(
  { rounds, jobs = 10_000, warmUp, beside }: LifeOptions,
  compared = buildsBeside(beside),
): Promise<Row[]> {
  const builds: BuildCluster[] = [];
  try {
    for (const build of compared) builds.push(await BuildCluster.start(build));
    for (const build of builds) {
      if (warmUp > 0) await runJobs(build.client, warmUp, WARM_UP_BATCH);
      await build.quiet();
    }
    const rows: Row[] = [];
    for (const batch of [100, 10, 1]) {
      const scenario = batch === 1 ? 'life, one by one on a stream' : `life, batches of ${String(batch)}`;
      // Submitting jobs one at a time is slower than submitting them in batches. Use a quarter as many jobs in that
      // case, so that a benchmark round takes about the same time.
      const ofRound = batch === 1 ? Math.ceil(jobs / 4) : jobs;
      const results = await takeTurns(scenario, builds, rounds, (build) => measureRound(build, ofRound, batch));
      rows.push(
        ...comparedRows(scenario, RATE, '1/s', results),
        ...comparedRows(scenario, CPU, 'us', results),
        ...comparedRows(scenario, LEADER_CPU, 'us', results),
      );
    }
    return [...rows, ...(await measureLatency(builds, rounds)), ...(await measureIdle(builds))];
  } finally {
    await Promise.all(builds.map((build) => build.stop()));
  }
}

/** Measures the cost of TLS and tokens. */
export function measureSecured(options: LifeOptions): Promise<Row[]> {
  return measureLife(options, [
    { ...THIS_BUILD, name: 'open' },
    { ...THIS_BUILD, name: 'TLS and tokens', secured: true },
  ]);
}

/** Measures the cost of writing each finished job to a Redis on the same machine. */
export async function measureWithRedis(options: LifeOptions): Promise<Row[]> {
  const redis = await RealServer.start(redisKind());
  try {
    const taskStore = `redis://127.0.0.1:${String(redis.port)}`;
    return await measureLife(options, [
      { ...THIS_BUILD, name: 'alone' },
      { ...THIS_BUILD, name: 'with Redis', taskStore },
    ]);
  } finally {
    await redis.dispose();
  }
}

async function measureRound(build: BuildCluster, jobs: number, batch: number): Promise<Figures> {
  const leaderBefore = await build.leaderSeconds();
  const usedBefore = build.coordinatorSeconds();
  const seconds = await runJobs(build.client, jobs, batch);
  await build.quiet();
  return {
    [RATE]: jobs / seconds,
    [CPU]: ((build.coordinatorSeconds() - usedBefore) * 1e6) / jobs,
    [LEADER_CPU]: (((await build.leaderSeconds()) - leaderBefore) * 1e6) / jobs,
  };
}

/** Measures the mean CPU use of an idle coordinator, for all clusters at the same time. */
async function measureIdle(builds: readonly BuildCluster[]): Promise<Row[]> {
  const since = performance.now();
  const usedBefore = builds.map((build) => build.coordinatorSeconds());
  await pause(IDLE_MS);
  const seconds = (performance.now() - since) / 1000;
  const results = builds.map((build, index) => {
    const used = build.coordinatorSeconds() - (usedBefore[index] ?? 0);
    return [build.name, [{ [IDLE_CPU]: (100 * used) / seconds / COORDINATORS }]] as const;
  });
  return comparedRows('idle cluster', IDLE_CPU, '% of a core', new Map(results));
}
