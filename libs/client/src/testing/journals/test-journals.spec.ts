import type { Job } from '../../generated/api-types.js';
import { resultOf } from '../../jobs/job-result.js';
import type { DurableMiddleware } from '../../middleware/attempts.js';
import { isFailure } from '../../middleware/outcome-errors.js';
import { TestClient, type TestClientOptions } from '../../testing.js';
import { collectWarnings } from '../../values/warnings.spec-support.js';
import { defineHandler } from '../../worker/handlers/define-handler.js';
import { CallFailed, SignalRejected, SignalTimedOut } from '../../worker/durable/errors.js';
import { workflow } from '../../specs/workflow.js';

const DAY = 86_400_000;
const warnings = collectWarnings();
const order = defineHandler('order');
const double = defineHandler<number, number>('double');
const doubling = double.handler(({ payload, step }) => step('multiply', () => (payload < 0 ? decline() : payload * 2)));
const approval = defineHandler('approval');
const approving = approval.handler(({ waitForSignal }) => waitForSignal('approve', { timeoutMs: DAY }));

type Run = Parameters<typeof order.handler>[0];

function clientOf(run: Run, options: TestClientOptions = {}): TestClient {
  return new TestClient({ handlers: [order.handler(run), doubling, approving], ...options });
}

async function finish(client: TestClient, job = order.job()): Promise<Job> {
  return client.wait((await client.submit(job)).jobId);
}

async function suspended(client: TestClient, jobId: string): Promise<Job> {
  while ((await client.get(jobId)).state !== 'waiting') await new Promise(setImmediate);
  return client.get(jobId);
}

function decline(): never {
  throw Object.assign(new RangeError('declined'), { code: 'E_CARD' });
}

it.each([false, true])('a handler runs each step and call once, with interruptSteps %s', async (interruptSteps) => {
  const charge = jest.fn(() => ({ at: new Date(0) }));
  const compensate = jest.fn();
  const run: Run = async ({ step, sleep, waitForSignal, call, callAll }) => {
    try {
      const { at } = await step('charge', charge);
      await sleep('cool-off', 3 * DAY);
      const answer = await waitForSignal('approve', { timeoutMs: 7 * DAY });
      return [
        at,
        answer,
        await call('one', double.job(1)),
        await callAll('all', [double.job(2)]),
        await callAll('none', []),
      ];
    } finally {
      compensate();
    }
  };
  const client = clientOf(run, { interruptSteps });
  const { jobId } = await client.submit(order.job());
  expect(await client.signal(`${jobId}.approve`, { data: 'yes' })).toMatchObject({ outcome: 'kept' });
  const job = await client.wait(jobId);
  expect(resultOf(job)).toEqual(['1970-01-01T00:00:00.000Z', 'yes', 2, [4], []]);
  expect(job.journal?.entries.map(({ name }) => name)).toEqual(['charge', 'cool-off', 'approve', 'one', 'all']);
  expect(job.attempts).toHaveLength(interruptSteps ? 5 : 4);
  expect([charge.mock.calls.length, compensate.mock.calls.length]).toEqual([1, 1]);
  expect(warnings).toEqual([]);
});

it('a late signal resumes the job, and a repeated, different or tardy one changes nothing', async () => {
  const client = clientOf(({ waitForSignal }) => waitForSignal('first').then(() => waitForSignal('second')));
  const { jobId } = await client.submit(order.job());
  expect(await suspended(client, jobId)).toMatchObject({ waitReason: 'signal', journal: { waitsFor: 'first' } });
  expect(await client.signal(`${jobId}.typo`)).toMatchObject({ outcome: 'kept', waitsFor: 'first' });
  expect(await client.signal(`${jobId}.first`)).toMatchObject({ outcome: 'delivered' });
  expect(await client.signal(`${jobId}.first`)).toMatchObject({ outcome: 'repeated' });
  await expect(client.signal(`${jobId}.first`, { data: 1 })).rejects.toHaveProperty('facts.reason', 'SIGNAL_CONFLICT');
  const waiting = client.wait(jobId);
  await client.signal(`${jobId}.second`, { data: 2 });
  expect(resultOf(await waiting)).toBe(2);
  await expect(client.signal(`${jobId}.third`)).rejects.toHaveProperty('facts.reason', 'SIGNAL_TOO_LATE');
});

it('a wait for a signal times out only if the test waits for its job, its caller or its workflow', async () => {
  const client = clientOf(({ call }) => call('ask', approval.job()).catch((error: CallFailed) => error.outcomes));
  const bystander = await client.submit(approval.job());
  expect(await client.run(order.job())).toMatchObject([{ state: 'failed', error: { type: SignalTimedOut.name } }]);
  const flow = await client.submit(workflow().step('ask', approval.job()).job());
  expect((await client.wait(flow.jobId)).state).toBe('failed');
  expect((await client.get(bystander.jobId)).state).toBe('waiting');
});

it('a rejected signal throws SignalRejected with its reason', async () => {
  const client = clientOf(({ waitForSignal }) =>
    waitForSignal('approve').catch((error: unknown) => error instanceof SignalRejected && error.reason),
  );
  const { jobId } = await client.submit(order.job());
  await client.signal(`${jobId}.approve`, { reject: true, reason: 'too dear' });
  expect(resultOf(await client.wait(jobId))).toBe('too dear');
});

it('cancelling a suspended caller cancels the jobs that it has called', async () => {
  const client = clientOf(({ call }) => call('ask', approval.job()));
  const { jobId } = await client.submit(order.job());
  const childId = (await suspended(client, jobId)).journal?.entries[0]?.children[0]?.jobId ?? '';
  await client.cancel(jobId);
  expect(await client.wait(childId)).toMatchObject({ state: 'cancelled', calledBy: { jobId, name: 'ask' } });
  expect((await client.list({ parent: jobId }).next()).value).toMatchObject({ jobId: childId });
});

it('a caught error is replayed with its class and code, and a failure says how to run its step again', async () => {
  const charge = jest.fn(decline);
  const seen: unknown[] = [];
  const job = await finish(
    clientOf(async ({ step, sleep }) => {
      const error = await step('charge card', charge).catch((caught: unknown) => caught);
      seen.push([error instanceof RangeError, (error as { code: string }).code]);
      await sleep('pause', 1);
      throw error;
    }),
  );
  expect(charge).toHaveBeenCalledTimes(1);
  expect(seen).toEqual([
    [true, 'E_CARD'],
    [true, 'E_CARD'],
  ]);
  expect(job.attempts.at(-1)?.message).toContain("`synod job retry j1 --from 'charge card'`");
});

it('a new step gives a job its tries back, and the context shows that', async () => {
  const client = clientOf(async (context) => {
    if (context.attempt === 1) decline();
    const before = [context.failures, context.isLastTry];
    await context.step('progress', () => 1);
    return [before, [context.failures, context.isLastTry]];
  });
  expect(await client.run(order.job(undefined, { retry: { maxAttempts: 2 } }))).toEqual([
    [1, true],
    [0, false],
  ]);
});

it('a snooze inside a step is no error of the step, and no catch block starts a step after it', async () => {
  const refund = jest.fn();
  const client = clientOf(({ step, snooze, attempt }) =>
    step('poll', () => (attempt === 1 ? snooze(5) : 'ready')).catch(() => step('refund', refund)),
  );
  expect(await client.run(order.job())).toBe('ready');
  expect(refund).not.toHaveBeenCalled();
});

it('a replay leaves out the log lines that an earlier attempt has written', async () => {
  const run: Run = async ({ step, sleep, log }) => {
    log('before');
    await step('work', () => log('inside'));
    log('between');
    await sleep('pause', 1);
    log('after');
  };
  const { attempts } = await finish(clientOf(run, { interruptSteps: true }));
  const logs = attempts.map(({ stdoutTail }) => Buffer.from(stdoutTail).toString());
  expect(logs).toEqual(['before\ninside\n', 'between\n', 'after\n']);
});

it('middleware and listeners see a suspension as a snooze, also of a wait in a middleware', async () => {
  const seen: unknown[] = [];
  const outer: DurableMiddleware = (_context, next) =>
    next().catch((error: Error) => {
      seen.push([error.message, isFailure(error)]);
      throw error;
    });
  const inner: DurableMiddleware = ({ sleep }, next) => sleep('first', 1).then(next);
  const client = clientOf(({ sleep }) => sleep('second', 1), { middleware: [outer, inner] });
  client.on('finished', ({ outcome }) => seen.push(outcome));
  await client.run(order.job());
  const suspension = (name: string) => [[`the job waits for "${name}"`, false], 'snoozed'];
  expect(seen).toEqual([...suspension('first'), ...suspension('second'), 'succeeded']);
});

it('submit middleware runs around a call, and gets the ids of its jobs', async () => {
  const ids: string[] = [];
  const client = clientOf(({ call }) => call('one', double.job(1)), {
    submitMiddleware: [
      async ({ addOptionalLabels }, next) => {
        addOptionalLabels({ tenant: 'acme' });
        const jobIds = await next();
        ids.push(...jobIds);
        return jobIds;
      },
    ],
  });
  await client.run(order.job());
  expect(ids.sort()).toEqual(['j1', 'j2']);
  expect((await client.get('j2')).spec.labels).toEqual({ tenant: 'acme' });
});

const large = (bytes: number) => () => 'x'.repeat(bytes);
const times = (count: number) => Array.from({ length: count }, (_, index) => String(index));

it.each<[string, Run, string]>([
  ['a repeated name', ({ step }) => step('a', () => 1).then(() => step('a', () => 2)), 'used twice'],
  ['an empty name', ({ step }) => step('', () => 1), 'printable characters'],
  ['a dot in the name of a signal', ({ waitForSignal }) => waitForSignal('a.b'), 'letters, digits'],
  [
    'a nested step',
    ({ step }) => step('a', () => Promise.resolve().then(() => step('b', () => 1))),
    'inside the step "a"',
  ],
  ['a wait in a step', ({ step, sleep }) => step('a', () => sleep('b', 1)), 'inside the step "a"'],
  ['two waits at once', ({ sleep }) => Promise.race([sleep('a', 1), sleep('b', 1)]), 'callAll'],
  ['a sleep without a duration', ({ sleep }) => sleep('a', NaN), 'milliseconds'],
  ['a misspelt option', ({ waitForSignal }) => waitForSignal('a', { timeout: 1 } as never), 'unknown option'],
  ['a result that JSON cannot hold', ({ step }) => step('a', () => Math.round), 'function'],
  ['a large result', ({ step }) => step('a', large(64 * 1024 * 1024)), 'more than 67108864'],
  [
    'a full journal',
    ({ step }) => Promise.all(times(1_000).map((name) => step(name.padEnd(128), large(500)))),
    'limit is 262144',
  ],
  ['too many steps', ({ step }) => Promise.all(times(1_001).map((name) => step(name, () => 1))), 'at most 1000'],
  ['a called job with a unique key', ({ call }) => call('a', double.job(1, { uniqueKey: 'k' })), 'uniqueKey'],
  [
    'a list that changes',
    ({ callAll, attempt }) =>
      callAll(
        'a',
        times(attempt).map(() => double.job(1)),
      ),
    'now has 2',
  ],
])('%s fails the job for good, although the handler catches errors', async (_what, misuse, message) => {
  const caught = jest.fn();
  const client = clientOf((context) => Promise.resolve(misuse(context)).catch(caught));
  const { state, attempts } = await finish(client, order.job(undefined, { retry: { maxAttempts: 5 } }));
  expect(state).toBe('failed');
  expect(attempts.filter((attempt) => attempt.state !== 'snoozed')).toMatchObject([
    { errorType: 'DurableStepError', message: expect.stringContaining(message) as string },
  ]);
  expect(caught).not.toHaveBeenCalled();
});

it('a job in the mode atMostOnce fails before its step runs', async () => {
  const charge = jest.fn();
  const client = clientOf(({ step }) => step('charge', charge));
  await expect(client.run(order.job(undefined, { mode: 'atMostOnce' }))).rejects.toThrow('atMostOnce');
  expect(charge).not.toHaveBeenCalled();
});

it('a retry keeps the journal and the keys, unless it is cut or the job had succeeded', async () => {
  let runs: string[] = [];
  const keys = new Set<string>();
  const client = clientOf(async ({ step, attempt }) => {
    await step('first', () => runs.push('first'));
    await step('second', ({ key }) => {
      runs.push('second');
      keys.add(key);
      if (attempt < 5) decline();
    });
  });
  const { jobId, journal } = await finish(client);
  expect(journal?.entries.map(({ state }) => state)).toEqual(['succeeded', 'interrupted']);

  async function retried(options = {}): Promise<unknown> {
    runs = [];
    await client.retry(jobId, options);
    await client.wait(jobId);
    return [runs, keys.size];
  }

  expect(await retried()).toEqual([['second'], 1]);
  expect(await retried({ fromEntry: 'second' })).toEqual([['second'], 2]);
  expect(await retried({ fresh: true })).toEqual([['first', 'second'], 3]);
  expect(await retried()).toEqual([['second'], 3]);
  expect(await retried()).toEqual([['first', 'second'], 4]);
});

it('the retry of a failed call runs only its unsuccessful jobs again, under their own ids', async () => {
  const client = clientOf(({ callAll }) => callAll('both', [double.job(1), approval.job()]));
  const { jobId, attempts } = await finish(client);
  expect(attempts.at(-1)?.errorType).toBe(CallFailed.name);
  expect((await client.retry(jobId)).journal).toMatchObject({ removed: ['both'], retriedCalledJobs: 1 });
  await client.signal('j3.approve', { data: 'yes' });
  expect(resultOf(await client.wait(jobId))).toEqual([2, 'yes']);
  expect((await client.get('j2')).attempts).toHaveLength(1);
});
