import { UnrecoverableError } from '../handlers/retries.js';
import { StepFailed } from './errors.js';
import type { StepContext } from './methods.js';
import { clientOf, finish, program, unavailable, untilAborted, type Program } from './programs.spec-support.js';

it.each([false, true])(
  'a step throws the same StepFailed in each replay, with interruptSteps %s',
  async (interruptSteps) => {
    const charge = jest.fn((_step: StepContext) => unavailable());
    const errors: unknown[] = [];
    const run: Program = async ({ step, sleep }) => {
      await step('charge', charge, { retry: { maxAttempts: 4 } }).catch((error) => errors.push(error));
      await sleep('later', 1);
    };
    await clientOf(run, { interruptSteps }).run(program.job());
    expect(charge).toHaveBeenCalledTimes(4);
    expect(new Set(charge.mock.calls.map(([{ key }]) => key)).size).toBe(1);
    expect(errors).toHaveLength(2);
    for (const error of errors) {
      expect(error).toBeInstanceOf(StepFailed);
      expect(error).toMatchObject({ stepName: 'charge', errorName: 'RangeError', message: 'unavailable', tries: 4 });
      expect(error).toHaveProperty('data', { status: 503 });
    }
  },
);

it.each([new UnrecoverableError('no'), new TypeError('no')])('a step is not tried again after %p', async (error) => {
  const retry = { notRetriedErrors: ['TypeError'] };
  const job = await finish(clientOf(({ step }) => step('charge', () => Promise.reject(error), { retry })));
  expect(job.journal?.entries).toMatchObject([{ state: 'failed', tries: 1 }]);
});

it.each([false, true])(
  'the log has the cause of a failed step, unless secretPayload is true: %s',
  async (secretPayload) => {
    const request = () => Promise.reject(new TypeError('fetch failed', { cause: new Error('refused') }));
    const client = clientOf(({ step }) => step('ask', request, { retry: { maxAttempts: 2 } }).catch(() => 1));
    const job = program.job();
    const { jobId } = await finish(client, { ...job, handler: { ...job.handler, secretPayload } });
    let log = '';
    for await (const { data } of client.logs(jobId)) log += Buffer.from(data).toString();
    expect(log).toContain('try 2 of step "ask" failed, and was its last: TypeError');
    expect(log.includes('fetch failed')).toBe(!secretPayload);
    expect(log.includes('caused by Error: refused')).toBe(!secretPayload);
  },
);

it('a try that returns after its timeout fails', async () => {
  const job = await finish(
    clientOf(({ step }) => step('ask', untilAborted, { timeoutMs: 1, retry: { maxAttempts: 2 } })),
  );
  expect(job.journal?.entries).toMatchObject([{ tries: 2, error: { type: 'timedOut' } }]);
});

it('a plain retry gives a step new tries only if the handler has not gone on', async () => {
  const ship = jest.fn(unavailable);
  const refund = jest.fn(unavailable);
  const options = { retry: { maxAttempts: 1 } };
  const client = clientOf(({ step }) => step('ship', ship, options).catch(() => step('refund', refund, options)));
  const { jobId } = await finish(client);
  expect((await client.retry(jobId)).journal).toMatchObject({ keptFailures: ['ship'], removed: ['refund'] });
  await client.wait(jobId);
  expect(ship).toHaveBeenCalledTimes(1);
  expect(refund).toHaveBeenCalledTimes(2);
});

it('a step that is queued behind a failing one does not start, so that a plain retry repairs the job', async () => {
  const first = jest.fn().mockImplementationOnce(unavailable);
  const second = jest.fn(() => 2);
  const client = clientOf(async ({ step }) => {
    const running = step('first', first, { retry: { maxAttempts: 1 } });
    const startSecond = () => step('second', second);
    await Promise.all([running.then(startSecond, startSecond), running]);
  });
  const { jobId } = await finish(client);
  expect(second).not.toHaveBeenCalled();
  await client.retry(jobId);
  expect((await client.wait(jobId)).state).toBe('succeeded');
});

it.each([
  { retries: 3 },
  { retry: 3 },
  { retry: { attempts: 3 } },
  { retry: { maxAttempts: 1_001 } },
  { timeoutMs: 0 },
])('the step options %j fail the job', async (options) => {
  const job = await finish(clientOf(({ step }) => step('charge', () => 1, options as never)));
  expect(job.attempts).toMatchObject([{ errorType: 'DurableStepError' }]);
});
