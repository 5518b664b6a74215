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

it.each([undefined, { maxAttempts: 1 }, { maxAttempts: 9 }])(
  "context.retry uses up the tries of its step, and none of the job's policy %j",
  async (jobPolicy) => {
    let tries = 0;
    const client = clientOf(({ step, retry }) => {
      const request = (): never => retry(60_000, new RangeError(`busy ${(tries += 1)}`));
      return step('ask', request, { retry: { maxAttempts: 5, notRetriedErrors: ['RangeError'] } });
    });
    const job = await finish(client, program.job(undefined, jobPolicy && { retry: jobPolicy }));
    expect(tries).toBe(5);
    expect(job.journal?.entries).toMatchObject([{ state: 'failed', tries: 5, error: { type: 'RangeError' } }]);
    expect(job.attempts.at(-1)).toMatchObject({ errorType: 'StepFailed', message: 'busy 5' });
  },
);

it('context.retry in a step that has only a timeout retries the job', async () => {
  const job = await finish(
    clientOf(({ step, retry, attempt }) => step('ask', () => attempt > 1 || retry(), { timeoutMs: 60_000 })),
  );
  expect(job.attempts).toMatchObject([{ state: 'failed' }, { state: 'succeeded' }]);
});

it('a refused retry adds no note to a failure after a step has renewed the tries', async () => {
  const client = clientOf(async ({ step, retry, isLastTry }) => {
    try {
      retry(0, new Error('busy'));
    } finally {
      if (isLastTry) await step('notify', () => 1);
    }
  });
  const job = await finish(client, program.job(undefined, { retry: { maxAttempts: 2 } }));
  expect(job.attempts[1]?.message).toBe('busy');
});

it("the job's timeout uses up the tries of a step, and then the handler gets StepFailed", async () => {
  const hang = jest.fn((context: StepContext) => untilAborted(context).then(unavailable));
  const client = clientOf(({ step }) =>
    step('ask', hang, { retry: { maxAttempts: 2, initialMs: 60_000 } }).catch((error: StepFailed) => error.errorName),
  );
  expect(await client.run(program.job(undefined, { startToCloseTimeoutMs: 50, retry: { maxAttempts: 100 } }))).toBe(
    'timedOut',
  );
  expect(hang).toHaveBeenCalledTimes(2);
});
