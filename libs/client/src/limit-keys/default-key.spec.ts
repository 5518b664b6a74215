import { AsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { WireCalledJob } from '@synod/wire';
import { SynodClient } from '../client.js';
import { specToWire } from '../convert/spec.js';
import { FakeCoordinator } from '../fake-coordinator.spec-support.js';
import type { SubmitMiddleware } from '../middleware/submissions.js';
import { allJobsOf } from '../specs/inner-jobs.js';
import { TestClient, type TestClientOptions } from '../testing.js';
import type { HandlerJob, JobSpec } from '../types.js';
import { Bench, gate, turns, type Context } from '../worker/durable/bench.spec-support.js';
import { entryOf, WAITING } from '../worker/durable/entries.spec-support.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { withLimitKey } from './default-key.js';

const NONE = 'no key';
const child = defineHandler<undefined, string>('child');
const parent = defineHandler('parent');
const childHandler = child.handler(({ spec }) => spec.limitKey ?? NONE);

type Work = (context: Context, client: TestClient) => Promise<unknown>;

function clientFor(work: Work = async () => undefined, options: TestClientOptions = {}): TestClient {
  const parentHandler = parent.handler((context) => work(context as Context, client));
  const client: TestClient = new TestClient({ handlers: [childHandler, parentHandler], ...options });
  return client;
}

/** Runs `work` in a job with the key acme, and returns its result. */
function inJob(work: Work, options?: TestClientOptions): Promise<unknown> {
  return clientFor(work, options).run(parent.job(undefined, { limitKey: 'acme' }));
}

async function keyOfSubmitted(client: SynodClient, job: JobSpec = child.job()): Promise<string> {
  const { jobId } = await client.submit(job);
  return (await client.get(jobId)).spec.limitKey ?? NONE;
}

const submit: Work = (_context, client) => keyOfSubmitted(client);

describe('withLimitKey', () => {
  it.each<[string, (client: SynodClient) => Promise<unknown>]>([
    ['submit', (client) => client.submit(child.job())],
    ['run', (client) => client.run(child.job())],
    ['submitMany', (client) => client.submitMany([child.job()])],
    ['submitBatch', (client) => client.submitBatch([child.job()])],
    ['a submitter', (client) => client.submitter().submit(child.job())],
    ['a message that creates its job', (client) => client.send(child.job(undefined, { uniqueKey: 'a' }), 'hello')],
  ])('gives its key to the job of %s, also after an await', async (_how, send) => {
    const client = clientFor();
    await withLimitKey('acme', () => turns().then(() => send(client)));
    expect((await client.get('j1')).spec.limitKey).toBe('acme');
  });

  it('gives its key to work that its function has started and not awaited', async () => {
    const client = clientFor();
    const { sent } = await withLimitKey('acme', async () => ({ sent: turns().then(() => keyOfSubmitted(client)) }));
    expect(await sent).toBe('acme');
  });

  it("reaches a shared connection's callback only through a promise or AsyncResource.bind", async () => {
    const client = clientFor();
    const connection = new EventEmitter();
    const keys: Promise<string>[] = [];
    const callback = () => keys.push(keyOfSubmitted(client));
    const answered = withLimitKey('globex', () => {
      connection.on('answer', callback);
      connection.on('answer', AsyncResource.bind(callback));
      return new Promise((resolve) => connection.on('answer', resolve)).then(callback);
    });
    // A connection's events run in the context in which it was opened.
    withLimitKey('acme', () => connection.emit('answer'));
    await answered;
    expect(await Promise.all(keys)).toEqual(['acme', 'globex', 'globex']);
  });

  it("yields to a job's own key, and to an inner block until that ends", async () => {
    const client = clientFor();
    const keyWith = (limitKey?: string) =>
      keyOfSubmitted(client, child.job(undefined, limitKey === undefined ? {} : { limitKey }));
    const keys = withLimitKey('outer', () =>
      Promise.all([keyWith('own'), keyWith(''), withLimitKey(7, keyWith), withLimitKey(null, keyWith), keyWith()]),
    );
    expect([...(await keys), await keyWith()]).toEqual(['own', NONE, '7', NONE, 'outer', NONE]);
  });

  it("gives its key to a workflow's steps at all levels, and to on-failure jobs", async () => {
    const steps = [
      { name: 'plain', job: child.job() },
      { name: 'own', job: child.job(undefined, { limitKey: 'own' }) },
      { name: 'from', job: child.job(undefined, { limitKeyFrom: 'params.account' }) },
      { name: 'approve', job: { wait: {} } },
      { name: 'nested', job: { workflow: { steps: [{ name: 'inner', job: child.job() }] } } },
    ];
    const keysOf = (job: JobSpec) => allJobsOf([specToWire(job, 'acme')]).map(({ limitKey }) => limitKey || NONE);
    // The order is: the workflow, its on-failure job, its steps, and the inner step.
    const keys = keysOf({ workflow: { steps }, onFailure: child.job() });
    expect(keys).toEqual([NONE, 'acme', 'acme', 'own', NONE, NONE, NONE, 'acme']);
    expect(keysOf({ workflow: { steps }, limitKey: '' })).toEqual([NONE, NONE, 'own', NONE, NONE, NONE, NONE]);

    const client = clientFor();
    const { jobId } = await withLimitKey('acme', () => client.submit({ workflow: { steps: steps.slice(0, 1) } }));
    expect((await client.get(`${jobId}.plain`)).spec.limitKey).toBe('acme');
  });

  it('gives no key to a schedule or to its runs', async () => {
    const client = clientFor();
    const { jobId = '' } = await withLimitKey('acme', async () => {
      await client.schedules.set('nightly', { cron: '0 3 * * *', job: child.job() });
      return client.schedules.trigger('nightly');
    });
    expect((await client.get(jobId)).spec.limitKey).toBeUndefined();
  });

  it("doesn't make a repeated idempotency key a conflict", async () => {
    const client = clientFor();
    const send = () => client.submit(child.job(), { idempotencyKey: 'once' });
    const { jobId } = await withLimitKey('acme', send);
    const replayed = { jobId, replayed: true };
    expect([await withLimitKey('globex', send), await send()]).toMatchObject([replayed, replayed]);
  });

  it("doesn't make an idempotency key ignore a job's own limit key", async () => {
    const client = clientFor();
    const send = (limitKey: string) =>
      withLimitKey('block', () =>
        client.submitMany([child.job(), { ...child.job(), limitKey }], { idempotencyKey: 'once' }),
      );
    await send('acme');
    await expect(send('globex')).rejects.toMatchObject({ facts: { reason: 'IDEMPOTENCY_KEY_REUSED' } });
  });

  it("doesn't reach the handlers that a test client runs inside it", async () => {
    expect(await withLimitKey('request', () => inJob(submit))).toBe(NONE);
  });

  it.each([
    ['a boolean', true],
    ['NaN', NaN],
    ['an object', {}],
    ['a line break', 'a\nb'],
    ['too long a string', 'x'.repeat(257)],
  ])('refuses %s as its key without calling the function', (_what, key) => {
    const run = jest.fn();
    expect(() => withLimitKey(key as string, run) as unknown).toThrow(TypeError);
    expect(run).not.toHaveBeenCalled();
  });

  it("keeps the keys of requests apart whose jobs share a batch, or wait in a middleware's buffer", async () => {
    const fake = await new FakeCoordinator('c1', {
      submitStream: ({ requestId, specs }) => ({
        requestId,
        jobIds: specs.map(({ limitKey }) => limitKey || NONE),
      }),
    }).start();
    const held: (() => void)[] = [];
    const buffer: SubmitMiddleware = (_submission, next) =>
      new Promise((resolve) => {
        // The last request sends the jobs of all.
        if (held.push(() => resolve(next())) === 3) for (const send of held) send();
      });
    const client = new SynodClient({
      addresses: [fake.address],
      deadlineMs: HANG_LIMIT_MS,
      submitMiddleware: [buffer],
    });
    try {
      const submitter = client.submitter();
      const send = () => submitter.submit(child.job());
      expect(await Promise.all([withLimitKey('a', send), send(), withLimitKey('b', send)])).toEqual(['a', NONE, 'b']);
    } finally {
      client.close();
      await fake.kill();
    }
  });
});

describe("the running job's key", () => {
  const call: Work = (context) => context.call('child', child.job());
  const callAll: Work = async (context) => (await context.callAll('child', [child.job()]))[0];
  const start: Work = async (context) => {
    const winner = await context.select('end', { calls: [await context.start('child', child.job())] });
    return winner.kind === 'call' && winner.result();
  };
  const submitInStep: Work = (context, client) => context.step('submit', () => keyOfSubmitted(client));
  const run: Work = (_context, client) => client.run(child.job());

  it.each<[string, Work, string[]]>([
    ['call', call, ['acme', 'acme', NONE]],
    ['callAll', callAll, ['acme', 'acme', NONE]],
    ['start', start, ['acme', 'acme', NONE]],
    ['submit', submit, [NONE, 'acme', NONE]],
    ['submit in a step', submitInStep, [NONE, 'acme', NONE]],
    ['run', run, [NONE, NONE, NONE]],
  ])('reaches the job of %s as inheritLimitKey says, and a block takes precedence', async (_how, work, expected) => {
    const keys = [undefined, true, false].map((inheritLimitKey) => inJob(work, { inheritLimitKey }));
    expect(await Promise.all(keys)).toEqual(expected);
    const inBlock = (key: string | null) =>
      inJob((...given) => withLimitKey(key, () => work(...given)), { inheritLimitKey: true });
    expect([await inBlock('block'), await inBlock(null)]).toEqual(['block', NONE]);
  });

  it('stays apart from the keys of blocks around parallel calls and steps', async () => {
    const work: Work = async (context, client) => {
      const keys = await Promise.all([
        withLimitKey('a', () => context.step('first', () => keyOfSubmitted(client))),
        context.step('second', () => keyOfSubmitted(client)),
        withLimitKey('b', () => context.call('third', child.job())),
      ]);
      return [...keys, ...(await context.callAll('last', [child.job(), child.job(undefined, { limitKey: '' })]))];
    };
    expect(await inJob(work, { inheritLimitKey: true })).toEqual(['a', 'acme', 'b', 'acme', NONE]);
  });

  it("is no longer passed on by work that outlives the job's handler", async () => {
    const later = gate();
    let leftover: Promise<string> | undefined;
    const work: Work = async (_context, client) => {
      leftover = later.opened.then(() => keyOfSubmitted(client));
    };
    await inJob(work, { inheritLimitKey: true });
    later.open();
    expect(await leftover).toBe(NONE);
  });

  it('is sent with a call as a plain key, which a cluster of 0.8 accepts', async () => {
    const spec = { handler: { handler: 'work' }, limitKey: 'acme' };
    const bench = new Bench(({ call }) => call('child', child.job()), { spec });
    await turns();
    const sent = JSON.stringify(bench.writes);
    expect(sent).toContain('"limitKey":"acme"');
    expect(sent).not.toContain('"limitKeyInherited":true');
  });

  it('leaves a call that version 0.8 has recorded unchanged in a replay', async () => {
    const pack = (priority: number): HandlerJob => ({ handler: { handler: 'pack', json: 'tea' }, priority });
    // Version 0.8 computed these for the priorities 1 and 2. Only the options tell the two jobs apart.
    const fingerprints = ['Nf1VBg_q1Xcb1ZFqpLfw5VaY', 'Nf1VBg_q1XcbcUzK44rdva-P'];
    const children = fingerprints.map((fingerprint, index) => ({
      jobId: `j${index}`,
      state: 'JOB_STATE_SUCCEEDED',
      result: Buffer.from(String(index + 1)),
      fingerprint,
    })) as WireCalledJob[];
    const spec = { handler: { handler: 'work' }, limitKey: 'acme' };
    const replay = (fields: object) =>
      new Bench(({ callAll }) => callAll('items', [pack(2), pack(1)]), {
        spec,
        journal: [entryOf('callAll', 'items', { children, ...fields })],
      });

    const finished = replay({});
    const waiting = replay(WAITING);
    await turns();
    expect(Buffer.from(finished.end?.result ?? '').toString()).toBe('[2,1]');
    expect(waiting.writes).toMatchObject([{ call: { fingerprints } }]);
    expect([...finished.logLines, ...waiting.logLines]).toEqual([]);
  });
});
