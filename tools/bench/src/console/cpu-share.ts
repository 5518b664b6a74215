import { Visitor, type LocalCluster } from '@synod/e2e';
import type { Browser } from 'playwright-core';
import { cpuSeconds } from '../process-costs.js';
import { median } from '../report.js';
import type { Figure } from './figure.js';

/**
 * The page that each of the benchmark's five open web consoles shows. Each console is visible, and has its own browser
 * profile and event stream.
 */
const PAGES = ['/', '/', '/', '/jobs', '/queues'];

/** Compares the coordinators' CPU time for the same work with and without five open consoles. */
export async function measureCpu(
  browser: Browser,
  cluster: LocalCluster,
  rounds: number,
  work: () => Promise<unknown>,
): Promise<Figure[]> {
  const session = await browser.newBrowserCDPSession();
  const used = async () => ({
    cluster: [...cluster.pids().values()].reduce((sum, pid) => sum + cpuSeconds(pid), 0),
    browser: (await session.send('SystemInfo.getProcessInfo')).processInfo.reduce(
      (sum, { cpuTime }) => sum + cpuTime,
      0,
    ),
  });
  const ids = cluster.coordinatorIds();
  const costWith = async (pages: readonly string[]) => {
    for (const [index, path] of pages.entries())
      await (await Visitor.of(browser)).open(cluster.httpOf(ids[index % ids.length] ?? '') + path);
    const before = await used();
    await work();
    const after = await used();
    for (const context of browser.contexts()) await context.close();
    return { cluster: after.cluster - before.cluster, browser: after.browser - before.browser };
  };
  const results = [];
  // Each run adds to the job history, which changes the cost of later runs. To be fair, alternate whether the run with
  // consoles or the run without them goes first.
  for (let round = 0; round < rounds; round += 1)
    results.push(
      round % 2 === 0
        ? { alone: await costWith([]), watched: await costWith(PAGES) }
        : { watched: await costWith(PAGES), alone: await costWith([]) },
    );
  const added = results.map(({ alone, watched }) => 100 * (watched.cluster / alone.cluster - 1));
  return [
    { metric: 'CPU of the coordinators, no console', value: median(results.map((it) => it.alone.cluster)), unit: 's' },
    {
      metric: 'CPU of the coordinators, five consoles',
      value: median(results.map((it) => it.watched.cluster)),
      unit: 's',
    },
    {
      metric: 'CPU that five consoles add',
      value: median(added),
      unit: '%',
      note: `median of ${added.map((it) => it.toFixed(1)).join(', ')}`,
      atMost: 5,
    },
    { metric: 'CPU of the browser, five consoles', value: median(results.map((it) => it.watched.browser)), unit: 's' },
  ];
}
