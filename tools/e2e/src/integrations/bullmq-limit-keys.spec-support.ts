import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient, SynodWorker, withLimitKey } from '@synod/client';
import { useSynod, type LimitKeyFunction, type UseSynodOptions } from '@synod/client/bullmq';
import { LIMIT_KEY_MAX_CHARACTERS } from '@synod/wire';
import { DelayedError, FlowProducer, Queue, WaitingError, Worker } from 'bullmq';
import type { Job, Processor, WorkerOptions } from 'bullmq';
import { untilPasses, type LocalCluster } from '../index.js';

/** What the tests share with the rest of their suite. */
export interface Suite {
  readonly cluster: () => LocalCluster;
  /** Calls `useSynod` with the given `limitKey`, and returns a queue that no other test uses. */
  readonly newQueue: (limitKey?: LimitKeyFunction, role?: 'submitter' | 'operator', options?: UseSynodOptions) => Queue;
  /** Returns a folder whose programs can import the client and BullMQ. */
  readonly programs: () => Promise<{ readonly cwd: string }>;
  readonly token: (role: 'submitter' | 'worker') => string;
  readonly open: <Closable extends { close(): Promise<void> }>(closable: Closable) => Closable;
}

const HOUR_MS = 3_600_000;
const connection = {};
const byOrg: LimitKeyFunction = ({ data }) => (data as { org?: string }).org;
const never = () => new Promise(() => undefined);

/** Declares the tests of the options `limitKey` and `inheritLimitKey`, and of `withLimitKey`. */
export function testLimitKeys(suite: Suite): void {
  let queue: Queue;

  const client = () => suite.cluster().client;
  const flows = () => suite.open(new FlowProducer({ connection }));
  const keyOf = async ({ id = '' }: Job) => (await client().get(id)).spec.limitKey;
  const bulkOf = (orgs: unknown[]) => orgs.map((org) => ({ name: 'job', data: { org } }));
  const untilCounts = (counts: Record<string, number>) =>
    untilPasses('the counts', async () => expect(await queue.getJobCounts()).toMatchObject(counts));

  /** Starts a worker that has no function for keys. */
  function work(processor: Processor | null, options: Partial<WorkerOptions> = {}): Worker {
    suite.newQueue();
    return suite.open(new Worker(queue.name, processor, { connection, ...options }));
  }

  describe('with a function for limit keys', () => {
    beforeEach(() => {
      queue = suite.newQueue(byOrg);
    });

    test("in a fair queue, one customer's backlog doesn't delay the jobs of the others", async () => {
      await client().queues.set(queue.name, { fair: true });
      await queue.addBulk(bulkOf(['large', 'large', 'large', 'small']));
      await queue.add('job', { org: 'tiny' });
      const ran: unknown[] = [];
      work(async ({ data }: Job<{ org: string }>) => ran.push(data.org));
      await untilCounts({ completed: 5 });
      expect(ran).toEqual(['large', 'small', 'tiny', 'large', 'large']);
    });

    test("a job that waits for its key counts as waiting, and getNextJob doesn't wait for it", async () => {
      await client().queues.set(queue.name, { maxRunningPerKey: 1 });
      await queue.addBulk(bulkOf(['a', 'a', 'b']));
      const worker = work(null);
      const next = async () => (await worker.getNextJob('token', { block: false }))?.data as unknown;
      expect([await next(), await next()]).toEqual([{ org: 'a' }, { org: 'b' }]);
      const reads = jest.spyOn(Object.getPrototypeOf(client().queues) as { get(): unknown }, 'get');
      expect(await next()).toBeUndefined();
      expect(reads).toHaveBeenCalledTimes(1);
      reads.mockRestore();
      expect(await queue.getJobCounts()).toMatchObject({ waiting: 1, active: 2 });
    });

    test("fair turns and a key's limits and pause outlast the queue's global limits, its pauses and obliterate", async () => {
      queue = suite.newQueue(byOrg, 'operator');
      const { queues } = client();
      await queues.set(queue.name, { maxRunningPerKey: 2, fair: true });
      await queues.setKey(queue.name, 'a', { maxRunning: 1 });
      await queues.pauseKey(queue.name, 'a');
      const keys = await queues.keys(queue.name);
      await queue.addBulk(bulkOf(['a', 'b']));
      await queue.setGlobalConcurrency(3);
      await queue.removeGlobalConcurrency();
      await queue.setGlobalRateLimit(5, 1_000);
      await queue.removeGlobalRateLimit();
      await queue.pause();
      await queue.resume();
      await queue.obliterate();
      expect(await queues.keys(queue.name)).toEqual(keys);
      const { settings, paused, ready } = await queues.get(queue.name);
      expect({ paused, ready }).toEqual({ paused: false, ready: 0 });
      expect(settings).toEqual({ maxRunning: 0, maxRunningPerKey: 2, fair: true, lostAfterMs: 0 });
    });

    test("the function sees each job once, with BullMQ's name of the queue, and can't change the data", async () => {
      const seen: unknown[] = [];
      suite.newQueue((job) => {
        seen.push(structuredClone(job));
        return (job.data as { orgs: string[] }).orgs.pop();
      });
      const queueName = 'mail to customers';
      const prefixed = suite.open(new Queue(queueName, { connection, prefix: 'app' }));
      const job = await prefixed.add('send', { orgs: ['a'], at: new Date(0) });
      const data = { orgs: ['a'], at: '1970-01-01T00:00:00.000Z' };
      expect(seen).toEqual([{ queueName, name: 'send', data }]);
      expect(await prefixed.getJob(job.id ?? '')).toMatchObject({ data });
      expect(await keyOf(job)).toBe('a');
    });

    test.each([
      ['a number', 7, '7'],
      ['zero', 0, '0'],
      ['a bigint', 2n ** 64n, '18446744073709551616'],
      ['the longest string', 'é'.repeat(LIMIT_KEY_MAX_CHARACTERS), 'é'.repeat(LIMIT_KEY_MAX_CHARACTERS)],
      ['an empty string', '', undefined],
      ['undefined', undefined, undefined],
      ['null', null, undefined],
    ])('the function can return %s', async (_kind, value, key) => {
      expect(await keyOf(await suite.newQueue(() => value).add('job', {}))).toBe(key);
    });

    test.each<[string, () => unknown, string]>([
      ['returns too long a string', () => 'x'.repeat(LIMIT_KEY_MAX_CHARACTERS + 1), 'Shorten the key'],
      ['returns a line break', () => 'a\n', 'control character'],
      ['returns half of a character', () => '😀'.slice(0, 1), 'surrogate pair'],
      ['returns NaN', () => NaN, 'NaN'],
      ['returns a boolean', () => false, 'boolean'],
      ['returns an object', () => ({ id: 7 }), 'object'],
      ['returns a promise', () => Promise.reject(new Error('too late')), 'promise'],
      ['throws', () => JSON.parse('no JSON') as unknown, 'JSON'],
    ])('if the function %s, the call rejects with the cause and adds nothing', async (_kind, bad, reason) => {
      queue = suite.newQueue(({ name }) => (name === 'bad' ? (bad() as string) : 'good'));
      const node = (name: string) => ({ name, queueName: queue.name, data: {} });
      // A job with a ttl takes a request of its own, so the cluster couldn't refuse this bulk as a whole.
      const throttled = { ...node('good'), opts: { deduplication: { id: 'a', ttl: HOUR_MS } } };
      const calls = [
        () => queue.add('bad', {}),
        () => queue.addBulk([node('good'), throttled, node('bad')]),
        () => flows().addBulk([node('good'), { ...node('good'), children: [node('good'), node('bad')] }]),
        () => queue.upsertJobScheduler('bad', { every: HOUR_MS }),
      ];
      const message = expect.stringContaining(reason) as string;
      for (const call of calls)
        await expect(call()).rejects.toMatchObject({ code: 'SYNOD_LIMIT_KEY', message, cause: { message } });
      expect(await queue.getJobs()).toEqual([]);
      expect(await queue.getJobSchedulersCount()).toBe(0);
    });

    test('useSynod refuses a limitKey that is no function', () => {
      expect(() => useSynod({ limitKey: 'orgId' as never })).toThrow(TypeError);
    });

    test('each job of a flow gets its own key, from its own queue and data', async () => {
      suite.newQueue((job) => byOrg(job) && `${job.queueName} ${byOrg(job)}`);
      const other = `${queue.name}-other`;
      const node = (queueName: string, org?: string) => ({ name: 'job', queueName, data: { org } });
      const root = { ...node(queue.name, 'root'), children: [node(other, 'child'), node(other)] };
      await flows().addBulk([root, node(other, 'single')]);
      work(async () => undefined);
      suite.open(new Worker(other, async () => undefined, { connection }));
      await untilCounts({ completed: 1 });
      const keys: string[] = [];
      for (const name of [queue.name, other]) {
        for await (const { spec } of client().list({ queue: name, childJobs: true })) {
          if (spec.handler) keys.push(spec.limitKey ?? 'none');
        }
      }
      expect(keys.sort()).toEqual(['none', `${queue.name} root`, `${other} child`, `${other} single`]);
    });

    test("a scheduler's runs have its key, although their worker has no function", async () => {
      await queue.upsertJobScheduler('tick', { every: 1_000 }, { data: { org: 'a' } });
      const keys: unknown[] = [];
      work(async (job) => keys.push(await keyOf(job)));
      await untilPasses('the second run', async () => expect(keys.slice(0, 2)).toEqual(['a', 'a']));
      await queue.removeJobScheduler('tick');
    });

    test("an upsert gives a scheduler's due job the new key, and keeps that job if the key stays", async () => {
      const upsert = (data: object) => queue.upsertJobScheduler('hourly', { every: HOUR_MS, limit: 1 }, { data });
      const first = await upsert({ org: 'a' });
      expect((await upsert({ org: 'a', page: 2 })).id).toBe(first.id);
      for (const org of ['b', undefined, 'c']) {
        const job = await upsert({ org });
        expect(await queue.getWaiting()).toMatchObject([{ id: job.id }]);
        expect(await keyOf(job)).toBe(org);
      }
    });

    test.each([
      [{}, 'first'],
      [{ ttl: HOUR_MS }, 'first'],
      [{ ttl: HOUR_MS, extend: true, replace: true }, 'second'],
    ])('deduplication with %j leaves a job with the %s key', async (options, key) => {
      const opts = { deduplication: { id: 'a', ...options }, delay: HOUR_MS };
      for (const org of ['first', 'second']) await queue.add('job', { org }, opts);
      expect(await Promise.all((await queue.getDelayed()).map(keyOf))).toEqual([key]);
    });

    test('the job that keepLastIfActive keeps has the key of the last add', async () => {
      const add = (org: string) => queue.add('job', { org }, { deduplication: { id: 'a', keepLastIfActive: true } });
      const [active] = await Promise.all([add('first'), once(work(never), 'active')]);
      for (const org of ['second', 'third']) await add(org);
      expect(await Promise.all([active, ...(await queue.getDelayed())].map(keyOf))).toEqual(['first', 'third']);
    });

    test('a job keeps its key through a stall, new data, moves and retries', async () => {
      const job = await queue.add('job', { org: 'a' }, { attempts: 2 });
      const lost = work(never);
      await once(lost, 'active');
      await lost.close(true);
      const keys: unknown[] = [];
      work(async (active, token) => {
        await active.updateData({ org: 'b' });
        const run = keys.push(await keyOf(active));
        if (run === 1) {
          await active.moveToDelayed(Date.now() + HOUR_MS, token);
          throw new DelayedError();
        }
        if (run === 2) {
          await active.moveToWait(token);
          throw new WaitingError();
        }
        if (run <= 4) throw new Error('broken');
      });
      await untilCounts({ delayed: 1 });
      await job.changePriority({ priority: 3 });
      await job.promote();
      await untilCounts({ failed: 1 });
      await job.retry('failed', { resetAttemptsMade: true });
      await untilCounts({ completed: 1 });
      expect(keys).toEqual(['a', 'a', 'a', 'a', 'a']);
    });
  });

  describe('with keys that follow the work', () => {
    /** The queue of the jobs whose keys are checked. */
    let sent: Queue;

    function use(options: UseSynodOptions): void {
      queue = suite.newQueue(byOrg, 'submitter', options);
      sent = suite.open(new Queue(`${queue.name}-sent`, { connection }));
    }

    const start = (processor: Processor) =>
      suite.open(new Worker(queue.name, processor, { connection, concurrency: 4 }));

    /** Waits until the jobs in `sent` are the expected ones, whose keys are given by name. */
    const untilSent = (expected: Record<string, string | undefined>) =>
      untilPasses('the jobs', async () => {
        const keys: Record<string, string | undefined> = {};
        for await (const { spec } of client().list({ queue: sent.name, childJobs: true })) {
          if (spec.handler) keys[spec.labels?.['name'] ?? ''] = spec.limitKey;
        }
        expect(keys).toStrictEqual(expected);
      });

    test('a block gives its key to each job for which the function returns none, and not to a scheduler', async () => {
      use({});
      const node = (name: string, org?: string) => ({ name, queueName: sent.name, data: { org } });
      await withLimitKey('acme', async () => {
        await sent.add('single', {});
        await sent.add('throttled', {}, { deduplication: { id: 'a', ttl: HOUR_MS } });
        await sent.addBulk([node('bulk'), node('own', 'globex'), node('keyless', '')]);
        await flows().add({ ...node('root'), children: [node('child'), node('keyless child', '')] });
        await sent.upsertJobScheduler('run', { every: HOUR_MS });
      });
      await sent.add('later', {});
      // The root becomes a job when its children have completed.
      suite.open(new Worker(sent.name, async () => undefined, { connection }));
      await untilSent({
        single: 'acme',
        throttled: 'acme',
        bulk: 'acme',
        own: 'globex',
        keyless: undefined,
        root: 'acme',
        child: 'acme',
        'keyless child': undefined,
        run: undefined,
        later: undefined,
      });
      await sent.removeJobScheduler('run');
    });

    test("with inheritLimitKey, what a processor adds gets its job's key, even if it isn't awaited", async () => {
      use({ inheritLimitKey: true });
      await queue.addBulk(bulkOf(['a', 'b', undefined]));
      let started = 0;
      start(async ({ data: { org = 'nobody' } }: Job<{ org?: string }>) => {
        // The three jobs run at the same time.
        started += 1;
        await untilPasses('all starts', async () => expect(started).toBe(3));
        await sent.add(`of ${org}`, {});
        if (org !== 'a') return;
        await sent.addBulk([
          { name: 'own', data: { org: 'c' } },
          { name: 'keyless', data: { org: '' } },
        ]);
        await withLimitKey(null, () => sent.add('opted out', {}));
        await client().submit({ queue: sent.name, handler: { handler: 'native' }, labels: { name: 'native' } });
        void sent.add('not awaited', {});
        void flows().add({ name: 'flow', queueName: sent.name });
      });
      await untilSent({
        'of a': 'a',
        'of b': 'b',
        'of nobody': undefined,
        own: 'c',
        keyless: undefined,
        'opted out': undefined,
        native: 'a',
        'not awaited': 'a',
        flow: 'a',
      });
    });

    test.each([undefined, true])(
      'with inheritLimitKey %s, no key leaks from the block around a worker, or into work after a job',
      async (inheritLimitKey) => {
        use({ inheritLimitKey });
        await queue.addBulk(bulkOf(['a', undefined]));
        withLimitKey('request', () => {
          const worker = start(async ({ data: { org } }: Job<{ org?: string }>) => {
            await sent.add(`of ${org}`, {});
            if (org) void untilCounts({ completed: 2 }).then(() => sent.add('leftover', {}));
          });
          worker.on('completed', () => void sent.add('listener', {}));
        });
        await untilSent({
          'of a': inheritLimitKey ? 'a' : undefined,
          'of undefined': undefined,
          leftover: undefined,
          listener: undefined,
        });
      },
    );

    test('a listener gets no key from the processor or block that causes its event', async () => {
      use({ inheritLimitKey: true });
      queue.on('waiting', () => void sent.add('on waiting', {}));
      await withLimitKey('request', () => queue.add('job', { org: 'acme' }));
      const worker = start(async (job: Job) => {
        await job.updateProgress(50);
        await sent.add('after the event', {});
      });
      worker.on('progress', () => void sent.add('on progress', {}));
      await untilSent({ 'on waiting': undefined, 'on progress': undefined, 'after the event': 'acme' });
    });

    test.each([
      { useWorkerThreads: false, inWorker: true, inSandbox: undefined, key: 'acme' },
      { useWorkerThreads: true, inWorker: true, inSandbox: true, key: 'acme' },
      { useWorkerThreads: false, inWorker: undefined, inSandbox: true, key: 'acme' },
      { useWorkerThreads: false, inWorker: undefined, inSandbox: undefined, key: undefined },
    ])("a sandboxed processor passes on only its running job's key, with %j", async (row) => {
      const { useWorkerThreads, inWorker, inSandbox, key } = row;
      use({ inheritLimitKey: inWorker });
      const { addresses } = suite.cluster();
      const options = { addresses, token: suite.token('submitter'), inheritLimitKey: inSandbox };
      const file = join((await suite.programs()).cwd, `${sent.name}.cjs`);
      writeFileSync(
        file,
        `const { Queue } = require('bullmq');
        require('@synod/client/bullmq').useSynod(${JSON.stringify(options)});
        const sent = new Queue(${JSON.stringify(sent.name)}, { connection: {} });
        let startLeftover;
        module.exports = async (job) => {
          await sent.add('of ' + job.name, {});
          if (startLeftover) startLeftover();
          else new Promise((resolve) => (startLeftover = resolve)).then(() => sent.add('leftover', {}));
        };`,
      );
      await queue.add('keyed', { org: 'acme' });
      await queue.add('keyless', {});
      suite.open(new Worker(queue.name, file, { connection, useWorkerThreads }));
      await untilCounts({ waiting: 0, active: 0 });
      expect((await queue.getFailed()).map(({ failedReason }) => failedReason)).toEqual([]);
      await untilSent({ 'of keyed': key, 'of keyless': undefined, leftover: undefined });
    });

    test.each([
      ['a single job', 0],
      ['a batch', 2],
      ['a staged batch', 1_001],
    ])("the idempotency key of %s ignores a block's limit key, and no other", async (_what, ownKeys) => {
      use({});
      const job = { queue: sent.name, handler: { handler: 'native' } };
      const options = { idempotencyKey: sent.name };
      const send = (block: string | null, limitKey?: string) =>
        withLimitKey(block, async () => {
          if (ownKeys === 0) return [(await client().submit({ ...job, ...(limitKey && { limitKey }) }, options)).jobId];
          const others = Array.from({ length: ownKeys }, () => ({ ...job, limitKey: limitKey ?? 'own' }));
          return client().submitMany([...others, job], options);
        });
      const jobIds = await send('acme');
      expect([await send('globex'), await send(null)]).toEqual([jobIds, jobIds]);
      expect((await client().get(jobIds.at(-1) ?? '')).spec.limitKey).toBe('acme');
      await expect(send('acme', 'globex')).rejects.toMatchObject({ facts: { reason: 'IDEMPOTENCY_KEY_REUSED' } });
    });

    test("a native worker's option decides for its handlers, unless their client has its own", async () => {
      use({});
      const { addresses } = suite.cluster();
      const refusing = new SynodClient({ addresses, token: suite.token('submitter'), inheritLimitKey: false });
      const job = (name: string) => ({ queue: sent.name, handler: { handler: 'native' }, labels: { name } });
      const handler = async () => {
        await client().submit(job('submitted'));
        await refusing.submit(job('refused'));
        await sent.add('added', {});
      };
      const worker = new SynodWorker({
        addresses,
        token: suite.token('worker'),
        handlers: { [queue.name]: handler },
        inheritLimitKey: true,
      });
      try {
        await withLimitKey('request', () => worker.start());
        await client().run({ queue: queue.name, handler: { handler: queue.name }, limitKey: 'acme' });
        await untilSent({ submitted: 'acme', refused: undefined, added: 'acme' });
      } finally {
        await worker.stop();
        refusing.close();
      }
    });
  });
}
