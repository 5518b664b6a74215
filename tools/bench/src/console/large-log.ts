import { LocalCluster, see, Visitor } from '@synod/e2e';
import type { Browser } from 'playwright-core';
import { waits, whenPainted, type Figure } from './figure.js';

const LINE_BYTES = 128;
const NUMBER_DIGITS = 9;
/** The slider positions to jump to, in thousandths of the log. */
const PLACES = [500, 0, 999, 123, 877, 1, 640, 333, 750, 1_000];

/**
 * Measures how fast the console jumps within a large job log: the time from moving the slider until the target line is
 * painted. The log's lines are numbered, so that the target line can be recognized.
 */
export async function measureLargeLog(browser: Browser, mib: number): Promise<Figure[]> {
  const cluster = await LocalCluster.start({
    coordinators: 3,
    agents: 1,
    argsOf: (id) => (id === 'w1' ? ['--output-bytes', '1GiB'] : []),
  });
  const lines = (mib * 2 ** 20) / LINE_BYTES;
  const numberOf = (line: number) => String(Math.min(line, lines - 1)).padStart(NUMBER_DIGITS, '0');
  try {
    const format = `%0${NUMBER_DIGITS}.0f${''.padEnd(LINE_BYTES - NUMBER_DIGITS - 1, ' word')}`;
    const { jobId } = await cluster.client.submit({
      exec: { command: 'seq', args: ['-f', format, '0', String(lines - 1)] },
    });
    await cluster.client.wait(jobId);
    const visitor = await Visitor.of(browser);
    const page = await visitor.open(`${cluster.httpOf('c1')}/jobs/${jobId}`);
    await see(page.getByRole('log'), numberOf(lines));
    const timesMs: number[] = [];
    for (const place of PLACES) {
      const isShown = `document.querySelector('[role=log]').textContent.includes('${numberOf(Math.ceil((lines * place) / 1_000))} ')`;
      const beforeMs = await page.evaluate<number>('performance.now()');
      await page.getByRole('slider').fill(String(place));
      timesMs.push((await page.evaluate<number>(whenPainted(isShown))) - beforeMs);
    }
    await visitor.context.close();
    return waits('a place of a log shown', timesMs, `${mib} MiB, ${lines} lines`);
  } finally {
    await cluster.stop();
  }
}
