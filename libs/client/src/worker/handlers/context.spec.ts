import { once } from 'node:events';
import { TestClient } from '../../testing.js';
import { collectWarnings } from '../../values/warnings.spec-support.js';
import type { AbortReason, HandlerContext } from './context.js';
import { defineHandler } from './define-handler.js';

const warnings = collectWarnings();
const work = defineHandler('work');

/** Runs a job, and returns what its handler has logged. */
async function logOf(client: TestClient): Promise<string> {
  const { attempts } = await client.wait((await client.submit(work.job(7))).jobId);
  expect(attempts).toMatchObject([{ state: 'succeeded' }]);
  return Buffer.from(attempts[0]?.stdoutTail ?? []).toString();
}

it('a copy of the context has the same fields, and nothing of the worker', async () => {
  function run(context: Omit<HandlerContext, 'payload'>): void {
    const { log, ...rest } = { ...context };
    expect(rest.signal).toBe(context.signal);
    expect(rest).toMatchObject({ attempt: 1, results: {}, params: {}, spec: { queue: 'default' } });
    expect(rest).not.toHaveProperty('assignment');
    log(rest.jobId);
  }
  for (const handlers of [{ work: run }, [work.handler(run)]]) {
    expect(await logOf(new TestClient({ handlers }))).toBe('j1\n');
  }
});

it('log and progress take any value', async () => {
  const handler = work.handler(({ log, progress }) => {
    const values = [{ id: 1 }, Object.create(null), Symbol('s'), undefined, new URL('http://example.org/')];
    for (const value of values) log(value as string);
    progress(0.5, 3 as never);
    log(new Error('outer', { cause: 'inner' }) as never);
  });
  expect(
    (await logOf(new TestClient({ handlers: [handler] }))).split('\n').filter((line) => !/^ +at /.test(line)),
  ).toEqual([
    '{ id: 1 }',
    '[Object: null prototype] {}',
    'Symbol(s)',
    'undefined',
    'http://example.org/',
    '[progress 50%] 3',
    'Error: outer',
    'caused by inner',
    '',
  ]);
});

it('an abort listener that throws causes a warning, and the other listeners still run', async () => {
  const removed = jest.fn();
  const handler = work.handler(({ signal }) => {
    signal.addEventListener('abort', removed);
    signal.removeEventListener('abort', removed);
    signal.addEventListener('abort', () => void JSON.parse('{'));
    signal.onabort = () => Promise.reject(new Error('later'));
    return new Promise((resolve) => signal.addEventListener('abort', () => resolve('stopped')));
  });
  const client = new TestClient({ handlers: [handler] });
  const { jobId } = await client.submit(work.job());
  await client.cancel(jobId);
  await expect(client.wait(jobId)).resolves.toMatchObject({ state: 'succeeded' });
  expect(removed).not.toHaveBeenCalled();
  expect(warnings).toEqual([expect.stringMatching(/^SYNOD_CALLBACK_FAILED: an abort listener of .* SyntaxError/)]);
});

it('a test can call a handler with a context that it builds, without the fields of later versions', () => {
  const context: HandlerContext = {
    jobId: 'j1',
    attempt: 1,
    fencingToken: '1',
    payload: Buffer.from('21'),
    spec: { handler: { handler: 'work' } },
    results: {},
    resultTexts: {},
    arrayIndex: undefined,
    arraySize: undefined,
    item: undefined,
    params: {},
    paramTexts: {},
    date: undefined,
    webhook: undefined,
    gpus: [],
    signal: new AbortController().signal,
    log: () => undefined,
    progress: () => undefined,
    snooze: () => {
      throw new Error('snoozed');
    },
  };
  expect(work.handler(({ payload }) => Number(payload) * 2).run(context)).toEqual(Buffer.from('42'));
});

it("a handler's failures and a fetched job's queue need no check for undefined", async () => {
  const client = new TestClient({ handlers: [work.handler(({ failures, log }) => log(failures.toFixed()))] });
  expect(await logOf(client)).toBe('0\n');
  expect((await client.get('j1')).spec.queue.toUpperCase()).toBe('DEFAULT');
});

it.each(['cancelled', 'timedOut', 'ended'])("an aborted signal's reason has the code %s", async (code) => {
  let client!: TestClient;
  const reason = await new Promise<AbortReason>((resolve) => {
    const handler = work.handler(async ({ jobId, signal, step }) => {
      const report = (watched: AbortSignal) =>
        once(watched, 'abort').then(() => resolve(watched.reason as AbortReason));
      const reported = report(signal);
      if (code === 'ended') throw new Error('broken');
      if (code === 'timedOut') await step('slow', (slow) => report(slow.signal), { timeoutMs: 1 });
      if (code === 'cancelled') await client.cancel(jobId);
      await reported;
    });
    client = new TestClient({ handlers: [handler] });
    void client.submit(work.job(7));
  });
  client.close();
  expect(reason.code).toBe(code);
});

it('progress carries a JSON value, and the finished attempt keeps the last one', async () => {
  const values = [0, null, { note: ' \t[value] 1\n\u2028' }, { rows: 5 }, undefined];
  const handler = work.handler(({ progress }) => {
    for (const value of values) progress(0.5, 'half', value);
    expect(() => progress(1, '', 'é'.repeat(2_048))).toThrow('4098 bytes');
  });
  const client = new TestClient({ handlers: [handler] });
  const { jobId, attempts } = await client.wait((await client.submit(work.job(7))).jobId);
  expect(attempts).toMatchObject([{ state: 'succeeded', progressValue: '{"rows":5}' }]);
  const updates = [];
  for await (const { text, value } of client.progress(jobId)) updates.push([text, value]);
  expect(updates).toEqual(values.map((value) => ['half', value]));
});

it('a test client announces the recorded outcome of each attempt', async () => {
  const handler = work.handler(({ attempt, snooze }) => (attempt === 1 ? snooze(0) : undefined));
  const client = new TestClient({ handlers: [handler] });
  const recorded: unknown[] = [];
  client.on('recorded', ({ outcome, finalState }) => recorded.push([outcome, finalState]));
  await client.run(work.job(7));
  expect(recorded).toEqual([
    ['snoozed', undefined],
    ['succeeded', 'succeeded'],
  ]);
});
