// What the manual promises about time in a test client. The clock stands still unless a test moves it.
import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Job } from '../generated/api-types.js';
import type { JobOptions } from '../generated/input-types.js';
import { resultOf } from '../jobs/job-result.js';
import { TestClient } from '../testing.js';
import { defineHandler } from '../worker/handlers/define-handler.js';

const NOW_MS = Date.UTC(2001, 0, 1);
const HOUR = 3_600_000;
const DAY = 24 * HOUR;

const subject = defineHandler('subject');
const quick = defineHandler('quick');
const sleeper = defineHandler('sleeper');
const busy = defineHandler('busy');
const handlers = [
  quick.handler(() => 'done'),
  sleeper.handler(({ sleep }) => sleep('rest', 30 * DAY)),
  busy.handler(({ signal }) => once(signal, 'abort').then(() => 'stopped')),
];

type Run = Parameters<typeof subject.handler>[0];

function clientOf(run: Run = () => undefined): TestClient {
  return new TestClient({ handlers: [subject.handler(run), ...handlers] });
}

async function finish(client: TestClient, options: JobOptions = {}): Promise<Job> {
  const { jobId } = await client.submit(subject.job(null, options));
  return client.wait(jobId);
}

/** Submits a job, and returns its id when the job is suspended. */
async function suspend(client: TestClient, options: JobOptions = {}): Promise<string> {
  const { jobId } = await client.submit(subject.job(null, options));
  while ((await client.get(jobId)).state !== 'waiting') await nextTurn();
  return jobId;
}

beforeEach(() => jest.useFakeTimers({ now: NOW_MS, doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] }));
afterEach(() => jest.useRealTimers());

describe('skipped delays', () => {
  it.each<JobOptions>([{ delayMs: DAY }, { runAtMs: NOW_MS + DAY }])(
    'a job with %j runs without waiting',
    async (options) => {
      expect(await finish(clientOf(), options)).toMatchObject({ state: 'succeeded', finishedAtMs: NOW_MS });
    },
  );

  it('a debounced job runs at the next tick of the timers', async () => {
    const client = clientOf();
    const debounce = { uniqueKey: 'k', onDuplicate: 'replace', delayMs: DAY, maxDelayMs: 2 * DAY } as const;
    const { jobId } = await client.submit(subject.job(null, debounce));
    // Only the package has real timers beside the fake ones (ADR 0088).
    jest.advanceTimersByTime(0);
    expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded', finishedAtMs: NOW_MS });
  });

  it.each(['fixed', 'exponential'] as const)('a job with a %s back-off is retried without waiting', async (backoff) => {
    const client = clientOf(() => Promise.reject(new Error('busy')));
    const retry = { maxAttempts: 3, backoff, initialMs: HOUR, maxMs: DAY, jitterPercent: 50 };
    expect(await finish(client, { retry })).toMatchObject({ failedAttempts: 3, finishedAtMs: NOW_MS });
  });

  it.each<[string, Run]>([
    ['a snooze', ({ attempt, snooze }) => attempt === 1 && snooze(DAY)],
    ['a sleep', ({ sleep }) => sleep('rest', DAY)],
    [
      'the back-off of a step',
      ({ attempt, step }) =>
        step('ask', () => (attempt === 1 ? Promise.reject(new Error('busy')) : 'answer'), {
          retry: { maxAttempts: 2, initialMs: DAY },
        }),
    ],
  ])('%s ends at once, and adds nothing to the times of its job', async (_what, run) => {
    expect(await finish(clientOf(run))).toMatchObject({
      state: 'succeeded',
      submittedAtMs: NOW_MS,
      finishedAtMs: NOW_MS,
      attempts: [{ state: 'snoozed' }, { state: 'succeeded' }],
    });
  });
});

describe.each<[string, Run]>([
  ['a signal', ({ waitForSignal }) => waitForSignal('answer', { timeoutMs: HOUR }).catch(() => 'timeout')],
  ['a message', async ({ receive }) => (await receive('answer', { timeoutMs: HOUR }))[0]?.data ?? 'timeout'],
  ['a select', async ({ select }) => (await select('answer', { topics: ['answer'], timeoutMs: HOUR })).kind],
])('timeouts', (what, run) => {
  it.each([
    ['older', 0, 1],
    ['newer', 1, 0],
  ] as const)(`of two jobs that wait for ${what}, the %s one times out alone`, async (_age, awaited, other) => {
    const client = clientOf(run);
    const older = await suspend(client);
    jest.advanceTimersByTime(1_000);
    const jobIds = [older, await suspend(client)] as const;
    expect(resultOf(await client.wait(jobIds[awaited]))).toBe('timeout');
    expect((await client.get(jobIds[other])).state).toBe('waiting');
  });

  it(`a wait for ${what} outlasts its timeout, on the clock and in another job's sleep`, async () => {
    const client = clientOf(run);
    const jobId = await suspend(client);
    jest.advanceTimersByTime(2 * HOUR);
    await client.run(sleeper.job());
    expect((await client.get(jobId)).state).toBe('waiting');
  });

  it(`a wait for ${what} times out only when no handler is running`, async () => {
    const client = clientOf(run);
    const running = await client.submit(busy.job());
    const jobId = await suspend(client);
    const waiting = client.wait(jobId);
    await client.run(sleeper.job());
    await nextTurn();
    expect((await client.get(jobId)).state).toBe('waiting');
    await client.cancel(running.jobId);
    expect(resultOf(await waiting)).toBe('timeout');
  });
});

describe('clean-ups', () => {
  const undoSlowly: Run = async ({ step, sleep, waitForSignal }) => {
    await step('book', () => 'booked');
    await waitForSignal('confirm').catch(async () => {
      await sleep('first', 2 * HOUR);
      await sleep('second', 2 * HOUR);
    });
  };

  it.each([
    [3, 'timedOut'],
    [5, 'finished'],
  ])('a clean-up that has %i hours and sleeps for 4 ends as %s', async (hours, state) => {
    const client = clientOf(undoSlowly);
    const jobId = await suspend(client, { cleanUpTimeoutMs: hours * HOUR });
    await client.cancel(jobId);
    expect(await client.wait(jobId)).toMatchObject({ state: 'cancelled', cleanUp: { state }, finishedAtMs: NOW_MS });
  });

  it('a reserved key expires by the clock, and not by skipped delays or by the timeout of a clean-up', async () => {
    const client = clientOf(undoSlowly);
    const order = quick.job(null, { uniqueKey: 'order-1', uniqueForMs: HOUR });
    await client.run(order);
    await client.run(sleeper.job(null, { delayMs: DAY }));
    const jobId = await suspend(client, { cleanUpTimeoutMs: 3 * HOUR });
    await client.cancel(jobId);
    expect((await client.wait(jobId)).cleanUp?.state).toBe('timedOut');

    jest.advanceTimersByTime(HOUR - 1);
    expect((await client.submit(order)).duplicate).toBe(true);
    jest.advanceTimersByTime(1);
    expect((await client.submit(order)).duplicate).toBeFalsy();
  });
});

describe("the test's clock", () => {
  it('an attempt times out when the clock has passed its timeout', async () => {
    const client = clientOf();
    const { jobId } = await client.submit(busy.job(null, { startToCloseTimeoutMs: 60_000 }));
    await jest.advanceTimersByTimeAsync(59_000);
    expect((await client.get(jobId)).state).toBe('running');
    await jest.advanceTimersByTimeAsync(2_000);
    expect((await client.wait(jobId)).attempts).toMatchObject([{ state: 'timedOut' }]);
  });

  it('a job expires when it is due to start, and not when its deadline passes', async () => {
    const client = clientOf(({ waitForSignal }) => waitForSignal('go'));
    const holder = await suspend(client, { uniqueKey: 'k' });
    const { jobId } = await client.submit(subject.job(null, { uniqueKey: 'k', expiresAtMs: NOW_MS + HOUR }));
    jest.advanceTimersByTime(2 * HOUR);
    await client.run(quick.job());
    expect((await client.get(jobId)).state).toBe('waiting');
    await client.signal(`${holder}.go`);
    expect(await client.wait(jobId)).toMatchObject({ state: 'expired', finishedAtMs: NOW_MS + 2 * HOUR });
  });

  it('an idempotency key outlasts its lifetime', async () => {
    const client = clientOf();
    const options = { idempotencyKey: 'k', idempotencyKeyLifetimeMs: HOUR };
    const { jobId } = await client.submit(quick.job(), options);
    await client.wait(jobId);
    jest.advanceTimersByTime(365 * DAY);
    await client.run(quick.job());
    expect(await client.submit(quick.job(), options)).toEqual({ jobId, replayed: true });
  });

  it("a schedule doesn't fire when its time comes", async () => {
    const client = clientOf();
    await client.schedules.set('hourly', { cron: '@hourly', job: subject.job() });
    jest.advanceTimersByTime(DAY);
    await client.run(quick.job());
    expect(await client.bulk.count({ schedule: 'hourly' })).toMatchObject({ total: 0 });
  });

  it('a job takes its times from a clock that was set back', async () => {
    const client = clientOf();
    await finish(client);
    jest.setSystemTime(NOW_MS - DAY);
    expect(await finish(client)).toMatchObject({ submittedAtMs: NOW_MS - DAY, finishedAtMs: NOW_MS - DAY });
  });

  it('a test client has no timer left when its jobs have finished or are suspended', async () => {
    const client = clientOf(({ waitForSignal }) => waitForSignal('answer', { timeoutMs: HOUR }));
    await client.run(sleeper.job());
    await suspend(client);
    expect(jest.getTimerCount()).toBe(0);
  });
});
