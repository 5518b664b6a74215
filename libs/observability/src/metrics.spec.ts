import { createMetrics } from './metrics.js';

it('a scrape lets other work run after a gauge that was slow to read', async () => {
  const metrics = createMetrics({ processMetrics: false });
  let otherWorkRuns = 0;
  metrics.observed('slow', 'Blocks the thread', [], () => {
    setImmediate(() => (otherWorkRuns += 1));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
    return [];
  });
  metrics.observed('other_work_runs', 'Runs of the other work', [], () => [{ value: otherWorkRuns }]);
  expect(await metrics.exposition()).toContain('\nother_work_runs 1\n');
});
