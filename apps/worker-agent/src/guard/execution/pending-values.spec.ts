import { setImmediate as turnOfEventLoop } from 'node:timers/promises';
import { Bench } from '../bench.spec-support.js';

test('a guard whose agent dies before it has stored the outputs reports a loss with that cause', async () => {
  const bench = new Bench();
  await bench.start(bench.nowMs, { values: { inlineResultBytes: 100, outputs: ['x'], hasInputs: false } });
  bench.exit(0, null);
  await turnOfEventLoop();
  await bench.loseAgent();
  const ending = { outcome: 'lost', message: expect.stringContaining('before its outputs') as string };
  expect(bench.finalReports).toMatchObject([{ ended: [], results: [{ key: 'job.1', ending }] }]);
});
