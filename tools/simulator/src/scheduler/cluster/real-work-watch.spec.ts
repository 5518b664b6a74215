import { AsyncLocalStorage } from 'node:async_hooks';
import { promisify } from 'node:util';
import { gzip, gzipSync } from 'node:zlib';
import { watchRealWork } from './real-work-watch.js';

/** Returns the reports about `work` alone. A gRPC channel of an earlier spec in this process may connect meanwhile. */
async function reportsOf(work: () => unknown, isTimeHeld = false): Promise<string[]> {
  const reports: string[] = [];
  const ownReports = new AsyncLocalStorage<string[]>();
  const stop = watchRealWork(
    () => isTimeHeld,
    ({ message }) => ownReports.getStore()?.push(message),
  );
  await ownReports.run(reports, work);
  stop();
  return reports;
}

const compress = () => promisify(gzip)('text');

it('work on the thread pool and real timers are reported with the code that started them', async () => {
  expect(await reportsOf(compress)).toEqual([expect.stringMatching(/ZLIB.*compress/s)]);
  expect(await reportsOf(() => clearTimeout(setTimeout(() => undefined, 1)))).toEqual([
    expect.stringContaining('Timeout'),
  ]);
});

it('synchronous work, immediates, and work during which the time stands still are not reported', async () => {
  expect(await reportsOf(() => gzipSync('text'))).toEqual([]);
  expect(await reportsOf(() => new Promise((resolve) => setImmediate(resolve)))).toEqual([]);
  expect(await reportsOf(compress, true)).toEqual([]);
});
