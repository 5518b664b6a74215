import { TestClient } from '../testing.js';
import { defineHandler } from '../worker/handlers/define-handler.js';

it('a test client fails a job that has restarted 10,000 times', async () => {
  const loop = defineHandler('loop');
  const client = new TestClient({ handlers: [loop.handler(({ restart }) => restart())] });
  const job = await client.wait((await client.submit(loop.job())).jobId);
  expect(job).toMatchObject({ state: 'failed', snoozedAttempts: 10_000 });
  expect(job.attempts.at(-1)?.errorType).toBe('RestartRefused');
});
