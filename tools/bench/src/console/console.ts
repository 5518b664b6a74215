import { launchChromium, LocalCluster } from '@synod/e2e';
import { runJobs } from '../life/run-jobs.js';
import { startHandlers } from '../programs.js';
import type { Row } from '../report.js';
import { measureCpu } from './cpu-share.js';
import { measureFirstPage } from './first-page.js';
import { measureFlood } from './flood.js';
import { measureLargeLog } from './large-log.js';
import { Recording } from './recording.js';
import type { Browser } from 'playwright-core';

const HANDLER_CAPACITY = 4_000;
const BATCH = 100;
const MAX_UNENDED = 10_000;
/**
 * The number of jobs whose events are recorded, to be replayed to the console at a high rate. Each job has four events.
 */
const RECORDED_JOBS = 2_500;

export interface ConsoleOptions {
  /**
   * How many jobs the benchmark uses. The cluster holds this many when the console's first page load is timed, and each
   * measurement of CPU load runs this many.
   */
  readonly jobs?: number | undefined;
  /** How many times to repeat the measurement of the CPU load that an open console puts on the cluster. */
  readonly rounds?: number | undefined;
  /** The size in MiB of the job log that is used to measure how the console displays large output. */
  readonly logMib?: number | undefined;
}

/**
 * Benchmarks the web console in Chromium. It measures the first page load, the behaviour under a flood of events, the
 * CPU load that an open console puts on the cluster, and the display of a large log.
 */
export async function measureConsole({ jobs = 100_000, rounds = 5, logMib = 1_024 }: ConsoleOptions = {}): Promise<
  Row[]
> {
  const browser = await launchChromium();
  const recording = await Recording.start();
  try {
    const figures = [
      ...(await withCluster(browser, recording, jobs, rounds)),
      ...(await measureFlood(browser, recording)),
      ...(await measureLargeLog(browser, logMib)),
    ];
    return figures.map((figure) => ({ scenario: 'console', ...figure }));
  } finally {
    recording.close();
    await browser.close();
  }
}

async function withCluster(browser: Browser, recording: Recording, jobs: number, rounds: number) {
  const cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
  const handlers = await startHandlers(cluster.addresses, HANDLER_CAPACITY);
  const run = (count: number) => runJobs(cluster.client, count, BATCH, { maxUnended: MAX_UNENDED });
  const base = cluster.httpOf('c1');
  try {
    await run(jobs);
    const finished = await measureFirstPage(browser, base, `${jobs} finished jobs`);
    await recording.record(browser, base, () => run(RECORDED_JOBS));
    const cpu = await measureCpu(browser, cluster, rounds, () => run(jobs));
    for (let sent = 0; sent < jobs; sent += MAX_UNENDED)
      await cluster.client.submitMany(
        Array.from({ length: Math.min(MAX_UNENDED, jobs - sent) }, () => ({ handler: { handler: 'unserved' } })),
      );
    return [...finished, ...(await measureFirstPage(browser, base, `and ${jobs} ready jobs`)), ...cpu];
  } finally {
    await handlers.stop();
    await cluster.stop();
  }
}
