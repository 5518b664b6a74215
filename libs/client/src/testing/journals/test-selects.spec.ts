// The rules that a cluster shares are in tools/e2e/src/scenarios. These tests cover what only a test client does.
import { resultOf } from '../../jobs/job-result.js';
import { TestClient, type TestClientOptions } from '../../testing.js';
import { defineHandler } from '../../worker/handlers/define-handler.js';

const HOUR = 3_600_000;
const order = defineHandler('order');
const courier = defineHandler<number, string>('courier');
const delivering = courier.handler(async ({ payload: hours, sleep, step }) => {
  for (let hour = 1; hour <= hours; hour++) await sleep(`hour-${hour}`, HOUR);
  return step('deliver', () => new Promise<string>((resolve) => setImmediate(resolve, 'delivered')));
});

type Run = Parameters<typeof order.handler>[0];

function clientOf(run: Run, options: TestClientOptions = {}): TestClient {
  return new TestClient({ handlers: [order.handler(run), delivering], ...options });
}

async function finish(client: TestClient): Promise<unknown> {
  return resultOf(await client.wait((await client.submit(order.job())).jobId));
}

it.each([false, true])(
  'skipped time adds up for all jobs of a race, with interruptSteps %s',
  async (interruptSteps) => {
    const remind = jest.fn();
    const run: Run = async ({ start, select, step }) => {
      const delivery = await start('delivery', courier.job(6));
      for (let round = 1; ; round++) {
        const first = await select(`wait-${round}`, { calls: [delivery], timeoutMs: 2.4 * HOUR });
        if (first.kind === 'call') return first.result();
        await step(`remind-${round}`, () => void remind());
      }
    };
    expect(await finish(clientOf(run, { interruptSteps }))).toBe('delivered');
    expect(remind).toHaveBeenCalledTimes(2);
  },
);

it("a caller's sleep is not skipped while the job that it has started can run", async () => {
  const client = clientOf(async ({ start, sleep, select }) => {
    const delivery = await start('delivery', courier.job(1));
    await sleep('rest', 2 * HOUR);
    return (await select('look', { calls: [delivery], timeoutMs: 0 })).kind;
  });
  expect(await finish(client)).toBe('call');
});

it('the sleeps of a race are skipped although nobody waits for a job', async () => {
  const client = clientOf(async ({ start, select }) => {
    return (await select('done', { calls: [await start('delivery', courier.job(2))] })).kind;
  });
  const { jobId } = await client.submit(order.job());
  while ((await client.get(jobId)).state !== 'succeeded') await new Promise(setImmediate);
  expect(resultOf(await client.get(jobId))).toBe('call');
});
