import type { SynodClient } from '@synod/client';
import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import { median } from '../report.js';
import type { Row } from '../report.js';
import { BareCalls } from './bare-call.js';
import type { BuildCluster } from './build-cluster.js';
import { JOB } from './run-jobs.js';

const CALLS_PER_ROUND = 100;
const ACKNOWLEDGED = 'acknowledged p50';
const ENDED = 'ended p50';

/**
 * Measures the time from calling `submit` to its response, and to the job's completion, on an idle cluster. A no-op
 * gRPC call is measured too, as the lower bound.
 */
export async function measureLatency(builds: readonly BuildCluster[], rounds: number): Promise<Row[]> {
  const scenario = 'one job on an idle cluster';
  const bare = await BareCalls.start();
  try {
    const contenders = [
      { name: 'bare gRPC call', measure: () => bareCalls(bare) },
      ...builds.map(({ name, client }) => ({ name, measure: () => singleJobs(client) })),
    ];
    // Warm up the JIT compiler with one unmeasured round.
    for (const { measure } of contenders) await measure();
    const results = await takeTurns(scenario, contenders, rounds, ({ measure }) => measure());
    return [ACKNOWLEDGED, ENDED].flatMap((metric) => comparedRows(scenario, metric, 'ms', results));
  } finally {
    await bare.stop();
  }
}

async function singleJobs(client: SynodClient): Promise<Figures> {
  const answered: number[] = [];
  const ended: number[] = [];
  for (let index = 0; index < CALLS_PER_ROUND; index++) {
    const before = performance.now();
    const { jobId } = await client.submit(JOB);
    answered.push(performance.now() - before);
    await client.wait(jobId);
    ended.push(performance.now() - before);
  }
  return { [ACKNOWLEDGED]: median(answered), [ENDED]: median(ended) };
}

/**
 * Times no-op gRPC calls, as a baseline for job latency. For a job, the benchmark reports the time until the submission
 * is acknowledged and the time until the job finishes. A no-op call has only one duration, which is reported as both
 * figures.
 */
async function bareCalls(bare: BareCalls): Promise<Figures> {
  const tookMs: number[] = [];
  for (let index = 0; index < CALLS_PER_ROUND; index++) {
    const before = performance.now();
    await bare.call();
    tookMs.push(performance.now() - before);
  }
  return { [ACKNOWLEDGED]: median(tookMs), [ENDED]: median(tookMs) };
}
