import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ThreadOptions } from './threads.js';
import { simulateInThreads } from './threads.js';

/**
 * The script for a test's worker thread. It replies with the seed that it receives. For seeds 13 to 16, it crashes or
 * hangs instead.
 */
const THREAD = `
const { parentPort, workerData } = require('node:worker_threads');
parentPort.on('message', (seed) => {
  if (seed === 13) throw new Error('unlucky');
  if (seed === 14) process.exit(3);
  if (seed === 15) for (;;);
  if (seed === 16) return;
  parentPort.postMessage({ seed, digest: workerData.world + seed });
});
`;

describe('threads', () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-threads-'));
  const file = join(folder, 'thread.cjs');
  writeFileSync(file, THREAD);
  afterAll(() => rmSync(folder, { recursive: true }));

  const threads = (jobs: number, limits: Pick<ThreadOptions, 'limitMs' | 'checkIntervalMs'> = {}) =>
    simulateInThreads({ jobs, file, world: 'w', overrides: {}, ...limits });

  it('run more seeds than there are threads, and each report is that of its seed', async () => {
    const simulators = threads(2);
    const seeds = Array.from({ length: 9 }, (_, index) => index + 1);
    const reports = await Promise.all(seeds.map((seed) => simulators.simulate(seed)));
    await simulators.close();
    expect(reports.map(({ seed }) => seed)).toEqual(seeds);
    expect(reports[4]?.digest).toBe('w5');
  });

  it('that throw, exit, compute for ever or wait for ever fail their run, and others take their place', async () => {
    const simulators = threads(1, { limitMs: 4_000, checkIntervalMs: 100 });
    const failures = [];
    for (const seed of [13, 1, 14, 2, 15, 16, 3]) failures.push((await simulators.simulate(seed)).failure?.detail);
    await simulators.close();
    expect(failures).toEqual([
      expect.stringContaining('unlucky'),
      undefined,
      'its thread ended with 3',
      undefined,
      'no end after 4 s of processor time',
      'the run is idle and will never finish',
      undefined,
    ]);
  });
});
