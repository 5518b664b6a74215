import { comparedRows } from '../comparison.js';
import type { Figures } from '../comparison.js';
import type { Row } from '../report.js';
import { BuildCluster, buildsBeside } from './build-cluster.js';
import type { Build } from './build-cluster.js';
import { runJobs } from './run-jobs.js';

export interface SustainedOptions {
  /** The total number of jobs. At most `BURST_JOBS` of them are unfinished at a time. Default: 1,000,000. */
  readonly jobs: number | undefined;
  readonly warmUp: number;
  readonly beside: string | undefined;
}

const BURST_JOBS = 10_000;
const BATCH = 100;
const PARTS = 10;
const RATE = 'jobs';

/**
 * Measures whether throughput and memory stay stable under continuous load. It first runs a short burst of jobs as a
 * baseline. After each tenth of the long run, it then reports every coordinator's memory, and the throughput relative
 * to that baseline. If two builds of Synod are compared, they are measured one after the other.
 */
export async function measureSustained({ jobs = 1_000_000, warmUp, beside }: SustainedOptions): Promise<Row[]> {
  const rows: Row[] = [];
  for (const build of buildsBeside(beside)) rows.push(...(await measureBuild(build, jobs, warmUp)));
  return rows;
}

async function measureBuild(build: Build, jobs: number, warmUp: number): Promise<Row[]> {
  const cluster = await BuildCluster.start(build);
  try {
    if (warmUp > 0) await runJobs(cluster.client, warmUp, BATCH);
    await cluster.quiet();
    const seconds = await runJobs(cluster.client, BURST_JOBS, BATCH);
    const parts = new Map<string, readonly Figures[]>([
      [`burst of ${String(BURST_JOBS)}`, [{ [RATE]: BURST_JOBS / seconds, ...memoryOf(cluster) }]],
    ]);
    await cluster.quiet();
    let since = performance.now();
    let counted = 0;
    const onEnded = (ended: number): void => {
      const part = parts.size;
      if (ended < (jobs * part) / PARTS) return;
      const rate = (ended - counted) / ((performance.now() - since) / 1_000);
      parts.set(`tenth ${String(part)}`, [{ [RATE]: rate, ...memoryOf(cluster) }]);
      process.stderr.write(`sustained, ${build.name}, ${String(ended)} jobs: ${rate.toFixed(0)} jobs/s\n`);
      since = performance.now();
      counted = ended;
    };
    await runJobs(cluster.client, jobs, BATCH, { maxUnended: BURST_JOBS, onEnded });
    const scenario = `${String(jobs)} jobs on end, ${build.name}`;
    const memory = Object.keys(memoryOf(cluster)).flatMap((metric) => comparedRows(scenario, metric, 'MiB', parts));
    return [...comparedRows(scenario, RATE, '1/s', parts), ...memory];
  } finally {
    await cluster.stop();
  }
}

function memoryOf(cluster: BuildCluster): Figures {
  return Object.fromEntries(Object.entries(cluster.memoryMib()).map(([id, mib]) => [`memory of ${id}`, mib]));
}
