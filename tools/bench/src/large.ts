import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { appMain, LocalCluster, runToEnd } from '@synod/e2e';
import { longestHoldMs } from './event-loop.js';
import { latencyRows, quantile, timed } from './report.js';
import type { Row, Span } from './report.js';
import { SteadyStream } from './steady-stream.js';

export interface LargeOptions {
  /** The number of job files, which are submitted one after another. */
  readonly files: number;
}

const COORDINATORS = 3;
const JOBS_OF_A_FILE = 10_000;
/** The total rate of single-job submissions that run in the background. */
const OTHERS_PER_S = 200;
/** Time for the JIT compiler to warm up and for queues to settle. */
const WARM_UP_MS = 5_000;
/** How long to keep measuring after a file is submitted, to include follow-up work such as checkpointing its jobs. */
const FOLLOW_UP_MS = 1_000;
/**
 * How long to measure the baseline latency before each job file is submitted. Measuring right before each file ensures
 * that both measurements see the same machine conditions.
 */
const QUIET_MS = 3_000;

/**
 * Measures how large submissions disturb a cluster. It submits files of 10,000 jobs through the CLI, alternating
 * between files of identical jobs and files of distinct jobs. Meanwhile other clients submit 200 single jobs a second,
 * spread over the three coordinators. The results are the latency of those clients, leader changes, and delays of each
 * coordinator's event loop.
 */
export async function measureLarge({ files }: LargeOptions): Promise<Row[]> {
  const cluster = await LocalCluster.start({ coordinators: COORDINATORS, agents: 0 });
  const ids = cluster.coordinatorIds();
  const others = ids.map((id) => new SteadyStream(cluster.addressOf(id), OTHERS_PER_S / COORDINATORS));
  const latenciesMs = (span: Span): number[] => others.flatMap((stream) => stream.latenciesMs(span));
  const alike = writeJobs(join(cluster.directory, 'alike.json'), () => ['true']);
  const different = writeJobs(join(cluster.directory, 'different.json'), (job) => [
    'convert',
    `${job}.png`,
    `${job}.jpg`,
  ]);
  try {
    await cluster.allHealthy();
    for (const stream of others) stream.start();
    for (const file of [alike, different]) await submitFile(cluster, file);
    await pause(WARM_UP_MS);
    const roundBefore = await ballotRound(cluster);
    await Promise.all(ids.map((id) => longestHoldMs(cluster, id)));

    const quiet: Span[] = [];
    const submissions: Span[] = [];
    for (let number = 1; number <= files; number++) {
      quiet.push(await timed(() => pause(QUIET_MS)));
      submissions.push(await timed(() => submitFile(cluster, number % 2 === 0 ? alike : different)));
      await pause(FOLLOW_UP_MS);
    }
    const holdsMs = await Promise.all(ids.map((id) => longestHoldMs(cluster, id)));
    const elections = (await ballotRound(cluster)) - roundBefore;
    await Promise.all(others.map((stream) => stream.stop()));

    const scenario = `${files} files of ${JOBS_OF_A_FILE} jobs, beside ${OTHERS_PER_S} single jobs/s`;
    const tookMs = submissions.map(({ from, to }) => to - from);
    const without = quiet.flatMap(latenciesMs);
    const meanwhile = submissions.flatMap(({ from, to }) => latenciesMs({ from, to: to + FOLLOW_UP_MS }));
    const ratio = quantile(meanwhile, 0.99) / quantile(without, 0.99);
    return [
      ...latencyRows(scenario, 'a file from start to ids', tookMs),
      ...latencyRows(scenario, 'single jobs between files', without),
      ...latencyRows(scenario, 'single jobs meanwhile', meanwhile),
      { scenario, metric: 'ratio of their p99', value: ratio, unit: '', atMost: 2 },
      { scenario, metric: 'longest hold of an event loop', value: Math.max(...holdsMs), unit: 'ms', atMost: 50 },
      { scenario, metric: 'elections', value: elections, unit: '', atMost: 0 },
    ];
  } finally {
    await cluster.stop();
  }
}

function writeJobs(file: string, commandOf: (job: number) => readonly string[]): string {
  const jobs = Array.from({ length: JOBS_OF_A_FILE }, (_, job) => ({ exec: commandOf(job), queue: 'paused' }));
  writeFileSync(file, JSON.stringify(jobs));
  return file;
}

/**
 * Submits a job file through the CLI. In production the CLI runs on another host and takes no CPU time from the
 * coordinators. To imitate that, `chrt` runs it at idle priority.
 */
async function submitFile(cluster: LocalCluster, file: string): Promise<void> {
  const program = [process.execPath, appMain('cli'), 'submit', file];
  const env = { SYNOD_ADDRESS: cluster.addresses.join() };
  const { status, stdout, stderr } = await runToEnd('chrt', ['--idle', '0', ...program], { env });
  const ids = new Set(stdout.trim().split('\n'));
  if (status !== 0 || ids.size !== JOBS_OF_A_FILE) throw new Error(`${ids.size} ids, status ${status}: ${stderr}`);
}

/** The highest ballot round among the members, which rises with each election. */
async function ballotRound(cluster: LocalCluster): Promise<number> {
  const { members } = await cluster.status();
  return Math.max(...members.map(({ ballot }) => Number(ballot?.round)));
}
