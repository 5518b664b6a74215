import { resultOf } from '../../jobs/job-result.js';
import { TestClient } from '../../testing.js';
import { defineHandler } from '../../worker/handlers/define-handler.js';

it('calls with the longest names take little of a journal, even if selects time out beside them', async () => {
  const fanOut = defineHandler('fan-out');
  const slow = defineHandler('slow');
  const handlers = [
    slow.handler(({ waitForSignal }) => waitForSignal('go')),
    fanOut.handler(async ({ start, select }) => {
      const names = Array.from({ length: 400 }, (_, index) => String(index).padStart(128, 'c'));
      const calls = await Promise.all(names.map((name) => start(name, slow.job())));
      for (let round = 0; round < 10; round += 1) await select(`look-${round}`, { calls, timeoutMs: 0 });
      return calls.length;
    }),
  ];
  const client = new TestClient({ handlers });
  expect(resultOf(await client.wait((await client.submit(fanOut.job())).jobId))).toBe(400);
});
