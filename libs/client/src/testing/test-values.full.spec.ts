import { JOURNAL_MAX_ENTRIES, VALUE_MAX_BYTES } from '@synod/wire';
import { resultOf } from '../jobs/job-result.js';
import { TestClient } from '../testing.js';
import { clientOf, finish, program } from '../worker/durable/programs.spec-support.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { workflow } from '../specs/workflow.js';

const LARGE = 'x'.repeat(300_000);
const echo = defineHandler<string, string>('echo');
const echoing = echo.handler(({ payload }) => payload);

it('a test client passes a large payload and result, and shows them as a cluster does', async () => {
  const client = new TestClient({ handlers: [echoing] });
  const job = await finish(client, echo.job(LARGE));
  expect(resultOf(job)).toBe(LARGE);
  const { value: payload } = await client.downloadValue(job, job.spec.handler!.payloadRef!).next();
  expect(String(payload)).toBe(JSON.stringify(LARGE));
  for await (const listed of client.list()) expect(() => resultOf(listed)).toThrow('was not loaded');
  await expect(client.submit(echo.job('x'.repeat(VALUE_MAX_BYTES)))).rejects.toMatchObject({ code: 'invalidArgument' });
});

it.each([
  [500, 100_000],
  [JOURNAL_MAX_ENTRIES - 1, 2_000],
])('a loop of %i steps with results of %i bytes finishes after a replay', async (steps, bytes) => {
  const work = jest.fn((index: number) => String(index).padEnd(bytes));
  const client = clientOf(async ({ step, sleep }) => {
    let sum = 0;
    for (let index = 0; index < steps; index += 1) {
      if (index === steps - 100) await sleep('pause', 1);
      sum += Number(await step(`step-${index}`, () => work(index)));
    }
    return sum;
  });
  expect(resultOf(await finish(client))).toBe((steps * (steps - 1)) / 2);
  expect(work).toHaveBeenCalledTimes(steps);
});

it('called jobs pass large values, and more small results than the journal holds', async () => {
  const texts = [LARGE, ...Array.from({ length: 10 }, (_, index) => String(index).repeat(60_000))];
  const calling = program.handler(({ callAll }) =>
    callAll(
      'echoes',
      texts.map((text) => echo.job(text)),
    ),
  );
  expect(await new TestClient({ handlers: [calling, echoing] }).run(program.job())).toEqual(texts);
});

it('a job restarts with a large payload, and keeps it in the next restart', async () => {
  const client = clientOf(({ payload, attempt, restart }) => {
    if (attempt === 1) return restart(LARGE);
    return attempt === 2 ? restart() : payload;
  });
  expect(await client.run(program.job())).toBe(LARGE);
});

it("a workflow returns its items' large results, and forEach refuses a large result", async () => {
  const client = new TestClient({ handlers: [echoing] });
  const flow = workflow()
    .step('many', echo.job(LARGE, { array: 2 }))
    .step('each', echo.job('small'), { forEach: 'many' });
  const { jobId } = await client.submit(flow.job());
  expect(await flow.result(client, jobId, 'many')).toEqual([LARGE, LARGE]);
  await expect(flow.result(client, jobId, 'each')).rejects.toThrow('value store');
});
