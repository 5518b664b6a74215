import { once } from 'node:events';
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JobFilter } from '@synod/client';
import { useSynod, type UseSynodOptions } from '@synod/client/bullmq';
import { moveJobs, type MovedQueue, type MoveJobsOptions } from '@synod/client/bullmq/move';
import { findServer, RealServer, redisKind } from '@synod/conformance';
import { createIORedisClient, createRedisBackend, FlowProducer, getDefaultBackendFactory, Queue, Worker } from 'bullmq';
import type { Job, JobsOptions, Processor } from 'bullmq';
import { Redis } from 'ioredis';
import { ROOT, runToEnd, until, type LocalCluster } from '../index.js';

/** What the tests share with the rest of their suite. */
export interface Suite {
  readonly cluster: () => LocalCluster;
  /** Returns a folder that has the client's package and BullMQ, and the variables that lead to the cluster. */
  readonly programs: () => Promise<{ readonly cwd: string; readonly env: NodeJS.ProcessEnv }>;
  readonly token: (role: 'submitter' | 'operator' | 'worker') => string;
  readonly open: <Closable extends { close(): Promise<void> }>(closable: Closable) => Closable;
}

/** Moves of many jobs. The mover is killed at each of a move's points, and then runs to its end. */
const KILLED_MOVES = [
  { flag: '--from', killPoints: ['batchStarted:2', 'batchEnding:2', 'submitBatch:4', 'submitBatch:1'] },
  { flag: '--to', killPoints: ['batchStarted:2', 'bulkCancel:2', 'batchEnding:2'] },
  { flag: '--from', killPoints: ['batchEnding:1', 'batchStarted:2', 'cancel:1'] },
];

type Side = 'redis' | 'synod';

const HOUR_MS = 3_600_000;
const PASSWORD = 'never-printed';
const REFUSED = { code: 'SYNOD_MOVE_REFUSED' };
const WAITING = ['waiting', 'prioritized', 'delayed'] as const;
const describeWithRedis = 'path' in findServer('redis-server') ? describe : describe.skip;

/** Declares the tests of `moveJobs` and `synod-move`. */
export function testMove(suite: Suite): void {
  describeWithRedis('moving waiting jobs between Redis and Synod', () => {
    let server: RealServer;
    let url: string;
    let queueCount = 0;
    let name: string;
    let synod: UseSynodOptions;
    let queues: Record<Side, Queue>;

    const client = () => suite.cluster().client;
    const factoryOf = (side: Side) =>
      side === 'redis' ? createRedisBackend : (getDefaultBackendFactory() as typeof createRedisBackend);
    const idsOn = async (side: Side) => (await queues[side].getJobs([...WAITING])).map(({ id = '' }) => id).sort();
    const reasonsOf = ({ stayed }: MovedQueue) => Object.fromEntries(stayed.map(({ id, reason }) => [id, reason]));
    const addOn = (side: Side, jobId: string, opts: JobsOptions = {}) =>
      queues[side].add('job', side, { jobId, ...opts });

    async function newest(filter: JobFilter) {
      for await (const job of client().list({ queue: `shop.${name}`, ...filter })) return job;
      return undefined;
    }

    function work(side: Side, processor: Processor | null, concurrency = 1): Worker {
      return suite.open(new Worker(name, processor, { connection: { url }, concurrency }, factoryOf(side)));
    }

    /** Runs the next job, and stops the worker. */
    async function runOne(side: Side, processor: (job: Job) => Promise<void>): Promise<void> {
      const worker = work(side, null);
      const job = await until('a job', () => worker.getNextJob('token'));
      await processor(job).then(
        () => job.moveToCompleted(null, 'token', false),
        (error: Error) => job.moveToFailed(error, 'token', false),
      );
      await worker.close();
      await until('no worker', async () => (await queues[side].getWorkersCount()) === 0 || undefined);
    }

    async function moveFrom(source: Side, options: MoveJobsOptions = {}, redis: string | object = url) {
      const direction = source === 'redis' ? { from: redis } : { to: redis };
      const [result] = await moveJobs({ ...direction, queues: [name], synod, ...options });
      return result as MovedQueue;
    }

    /** Moves with a client that calls `interrupt` once, before the first batch's originals are removed from the source. */
    async function moveInterrupted(source: Side, interrupt: () => Promise<unknown>, afterScript?: string) {
      const redis = createIORedisClient(new Redis(url));
      const runCommand = redis.runCommand.bind(redis);
      let isDue = true;
      const interruptOnce = async () => {
        if (!isDue) return;
        isDue = false;
        await interrupt();
      };
      redis.runCommand = async (script, args) => {
        if (script === 'synodMoveSettle') await interruptOnce();
        const reply: unknown = await runCommand(script, args);
        if (script === (afterScript ?? 'synodMoveAdd')) await interruptOnce();
        return reply;
      };
      return moveFrom(source, {}, redis).finally(() => redis.disconnect());
    }

    async function crashWhileMoving(source: Side, afterScript?: string): Promise<void> {
      const crash = () => Promise.reject(new Error('crashed'));
      await expect(moveInterrupted(source, crash, afterScript)).rejects.toThrow('crashed');
    }

    async function command(args: readonly string[], variables: NodeJS.ProcessEnv = {}) {
      const { cwd, env } = await suite.programs();
      const options = { cwd, env: { ...env, SYNOD_BULLMQ_PREFIX: 'shop', ...variables } };
      return runToEnd(join(cwd, 'node_modules/.bin/synod-move'), args, options);
    }

    beforeAll(async () => {
      server = await RealServer.start({ ...redisKind('--requirepass', PASSWORD), answer: 'NOAUTH' });
      url = `redis://:${PASSWORD}@127.0.0.1:${server.port}/2`;
    });
    beforeEach(() => {
      queueCount += 1;
      name = `moved-${queueCount}`;
      synod = {
        addresses: suite.cluster().addresses,
        token: suite.token('operator'),
        workerToken: suite.token('worker'),
        prefix: 'shop',
      };
      useSynod(synod);
      queues = {
        redis: suite.open(new Queue(name, { connection: { url } }, createRedisBackend)),
        synod: suite.open(new Queue(name, { connection: { url } })),
      };
    });
    afterAll(() => server.dispose());

    test('2,000 jobs move while the mover is killed, and each runs once', async () => {
      const failsOnce = { attempts: 2, backoff: HOUR_MS };
      await queues.redis.addBulk(Array.from({ length: 50 }, () => ({ name: 'retried', data: {}, opts: failsOnce })));
      const failing = work('redis', () => Promise.reject(new Error('not yet')), 10);
      await until('the retries', async () => (await queues.redis.getDelayedCount()) === 50 || undefined);
      await failing.close();
      const kinds = [{}, { delay: HOUR_MS }, { priority: 2 }, { priority: 1 }, { removeOnComplete: true }];
      await queues.redis.addBulk(
        Array.from({ length: 1_950 }, (_, index) => ({
          name: 'new',
          data: { index },
          opts: { ...kinds[index % kinds.length], ...(index % 3 === 0 && { jobId: `own-${index}` }) },
        })),
      );
      const ids = await idsOn('redis');
      const children = [{ name: 'child', queueName: name, opts: { jobId: 'child' } }];
      const flows = suite.open(new FlowProducer({ connection: { url } }, createRedisBackend));
      await flows.add({ name: 'parent', queueName: name, opts: { jobId: 'parent' }, children });

      const NODE_OPTIONS = `--require ${join(ROOT, 'tools/e2e/src/harness/killed-mover.cjs')}`;
      for (const { flag, killPoints } of KILLED_MOVES) {
        for (const KILL_AT of killPoints) {
          expect(await command([flag, url, name], { NODE_OPTIONS, KILL_AT })).toMatchObject({ signal: 'SIGKILL' });
        }
        expect(await command([flag, url, name])).toMatchObject({ status: flag === '--from' ? 3 : 0 });
        expect(await idsOn('synod')).toEqual(flag === '--from' ? ids : []);
        expect(await idsOn('redis')).toEqual(flag === '--from' ? ['child'] : [...ids, 'child'].sort());
      }

      await queues.synod.promoteJobs();
      const ran: Job[] = [];
      work('synod', async (job) => ran.push(job), 50);
      await until('all jobs', async () => (ran.length >= 2_000 && (await idsOn('synod')).length === 0) || undefined);
      expect(ran.map(({ id = '' }) => id).sort()).toEqual(ids);
      expect(ran.filter((job) => job.name === 'retried' && job.attemptsMade >= 1)).toHaveLength(50);
    });

    test.each(['redis', 'synod'] as const)(
      'a retry that starts on %s keeps its past on the way there and back',
      async (home) => {
        const away = home === 'redis' ? 'synod' : 'redis';
        const opts = {
          attempts: 3,
          backoff: { type: 'fixed', delay: HOUR_MS },
          priority: 7,
          keepLogs: 5,
          deduplication: { id: 'once' },
          timestamp: Date.now() - 2 * HOUR_MS,
        };
        const { id = '' } = await queues[home].add('sync', { step: 1 }, opts);
        await runOne(home, async (job) => {
          await job.updateProgress({ page: 2 });
          await job.log('two\nlines');
          await job.updateData({ step: 2 });
          throw new RangeError('too far');
        });
        const describeOn = async (side: Side) => ({
          job: (await queues[side].getJob(id))?.asJSON(),
          priority: (await queues[side].getJob(id))?.priority,
          state: await queues[side].getJobState(id),
          logs: await queues[side].getJobLogs(id),
          holder: await queues[side].getDeduplicationJobId('once'),
        });
        const dueOn = async (side: Side) => {
          if (side === 'synod') return (await newest({ states: ['waiting'] }))?.waitsUntilMs;
          const redis = await queues.redis.getBackend().client;
          return Math.floor(Number(await redis.zscore(queues.redis.toKey('delayed'), id)) / 4_096);
        };
        const { job, ...facts } = await describeOn(home);
        const { processedBy: _worker, returnvalue: _value, ...fields } = job ?? {};
        const dueMs = await dueOn(home);
        expect(fields).toMatchObject({ attemptsMade: 1, failedReason: '"too far"', progress: { page: 2 } });
        for (const [source, destination] of [
          [home, away],
          [away, home],
          [home, away],
        ] as const) {
          expect(await moveFrom(source)).toMatchObject({ moved: 1, stayed: [] });
          expect(await describeOn(destination)).toMatchObject({ job: fields, ...facts });
          expect(await dueOn(destination)).toBe(dueMs);
          expect(await queues[source].getJob(id)).toBeUndefined();
        }

        for (const attemptsMade of [1, 2]) {
          await queues[away].promoteJobs();
          await runOne(away, async (again) => {
            throw new Error(`${again.id} after ${again.attemptsMade}`);
          });
          expect(await queues[away].getJob(id)).toMatchObject({ failedReason: `${id} after ${attemptsMade}` });
        }
        expect(await queues[away].getFailed()).toMatchObject([{ id, attemptsMade: 3, stacktrace: { length: 3 } }]);
      },
    );

    test('jobs keep their order, and an empty Redis never hands out the id of a job that has come back', async () => {
      for (const opts of [{ priority: 2 }, {}, { priority: 1 }, {}, { lifo: true }, { priority: 2 }]) {
        await queues.redis.add('job', {}, opts);
      }
      await moveFrom('redis');
      await queues.redis.obliterate();
      await moveFrom('synod');
      expect(await queues.redis.add('new', {})).toMatchObject({ id: '7' });
      await moveFrom('redis');
      const ran: unknown[] = [];
      work('synod', async ({ id }) => ran.push(id));
      await until('all jobs', async () => ran.length === 7 || undefined);
      expect(ran).toEqual(['5', '2', '4', '7', '3', '1', '6']);
    });

    test.each(['redis', 'synod'] as const)(
      'what stays on %s is listed, as a dry run predicts, and blocks no other job',
      async (source) => {
        const destination = source === 'redis' ? 'synod' : 'redis';
        await addOn(destination, 'finished');
        await runOne(destination, async () => undefined);
        await addOn(destination, 'holder', { deduplication: { id: 'same' } });
        await addOn(source, 'finished');
        await addOn(source, 'rival', { deduplication: { id: 'same' } });
        const children = [{ name: 'child', queueName: name, opts: { jobId: 'child' } }];
        const flows = suite.open(new FlowProducer({ connection: { url } }, factoryOf(source)));
        await flows.add({ name: 'parent', queueName: name, opts: { jobId: 'parent' }, children });
        await addOn(source, 'last');
        const before = await idsOn(source);

        const predicted = await moveFrom(source, { dryRun: true });
        expect(await idsOn(source)).toEqual(before);
        expect(await idsOn(destination)).toEqual(['holder']);
        const result = await moveFrom(source);
        const reasons = { finished: 'idTaken', rival: 'deduplicationIdTaken', child: 'flow', parent: 'flow' };
        for (const each of [predicted, result]) expect([each.moved, reasonsOf(each)]).toEqual([1, reasons]);
        expect(await idsOn(source)).toEqual(['child', 'finished', 'rival']);
        expect(await idsOn(destination)).toEqual(['holder', 'last']);

        await queues[source].upsertJobScheduler('nightly', { pattern: '0 0 1 1 *' });
        expect(await moveFrom(source)).toMatchObject({
          moved: 0,
          stayed: expect.arrayContaining([{ id: 'nightly', reason: 'scheduler' }]) as unknown,
        });
      },
    );

    test('a job that the cluster or the key function refuses stays alone, and the others get their keys', async () => {
      await queues.redis.add('job', { org: 'acme' });
      await queues.redis.add('job', { org: ['two', 'keys'] });
      await queues.redis.add('job', { org: 'acme' }, { jobId: 'root' });
      await queues.redis.add('job', { org: 'acme' }, { attempts: 'many' as never });
      await queues.redis.add('job', { org: 7 });
      const children = [{ name: 'child', queueName: name }];
      await suite
        .open(new FlowProducer({ connection: { url } }))
        .add({ name: 'root', queueName: name, opts: { jobId: 'root' }, children });
      const result = await moveFrom('redis', {
        synod: { ...synod, limitKey: ({ data }) => (data as { org: string }).org },
      });
      expect(result.stayed.map(({ id }) => id).sort()).toEqual(['2', '4', 'root']);

      // Redis keeps the keys for a later move without the function.
      await moveFrom('synod');
      await moveFrom('redis');
      const keyOf = async (id: string) => (await newest({ uniqueKey: `id:${id}` }))?.spec.limitKey;
      expect([await keyOf('1'), await keyOf('5')]).toEqual(['acme', '7']);
    });

    test('a deduplication ttl goes on at the destination', async () => {
      const throttle = { deduplication: { id: 'throttle', ttl: HOUR_MS } };
      const debounce = { deduplication: { id: 'debounce', ttl: HOUR_MS, replace: true }, delay: HOUR_MS };
      await addOn('redis', 'first', throttle);
      await addOn('redis', 'draft', debounce);
      await moveFrom('redis');
      expect(await addOn('synod', 'second', throttle)).toMatchObject({ id: 'first' });
      await addOn('synod', 'later-draft', debounce);
      await queues.redis.obliterate();
      await moveFrom('synod');
      expect(await addOn('redis', 'third', throttle)).toMatchObject({ id: 'first' });
      await addOn('redis', 'final', debounce);
      expect(await idsOn('redis')).toEqual(['final', 'first']);
    });

    test("a paused queue's jobs move only on request, also from BullMQ 5's list, and stay paused", async () => {
      await addOn('redis', 'held');
      await queues.redis.pause();
      const redis = new Redis(url);
      await redis.rename(queues.redis.toKey('wait'), queues.redis.toKey('paused')).catch(() => undefined);
      redis.disconnect();
      expect(reasonsOf(await moveFrom('redis'))).toEqual({ held: 'paused' });
      expect(await moveFrom('redis', { includePaused: true })).toMatchObject({ moved: 1, pausedAtDestination: true });
      expect(await queues.synod.isPaused()).toBe(true);
      await queues.redis.resume();
      expect(reasonsOf(await moveFrom('synod'))).toEqual({ held: 'paused' });
      expect(await moveFrom('synod', { includePaused: true })).toMatchObject({ moved: 1, pausedAtDestination: true });
      expect(await queues.redis.isPaused()).toBe(true);
    });

    test("a paused customer's jobs stay, whether a queue or a named limit pauses them", async () => {
      useSynod({ ...synod, limitKey: ({ data }) => data as string });
      const keyed = suite.open(new Queue(name, { connection: { url } }));
      for (const key of ['by-queue', 'by-limit', 'free']) await keyed.add('job', key, { jobId: key });
      await client().queues.set(`shop.${name}`, { maxRunningPerKey: 1 });
      await client().queues.pauseKey(`shop.${name}`, 'by-queue');
      await client().limits.set(name, { queues: [`shop.${name}`], maxRunning: 5 });
      await client().limits.pause(name);
      expect(await moveFrom('synod')).toMatchObject({ moved: 0 });
      await client().limits.resume(name);
      await client().limits.pauseKey(name, 'by-limit');
      const result = await moveFrom('synod');
      expect(reasonsOf(result)).toEqual({ 'by-queue': 'paused', 'by-limit': 'paused' });
      expect([await idsOn('redis'), await queues.redis.isPaused()]).toEqual([['free'], false]);
      expect(await moveFrom('synod', { includePaused: true })).toMatchObject({ moved: 2, pausedAtDestination: true });
      expect(await queues.redis.isPaused()).toBe(true);
    });

    describe.each([
      ['redis', 'synod'],
      ['synod', 'redis'],
    ] as const)('from %s to %s', (source, destination) => {
      test('a worker at the source is a reason to refuse', async () => {
        await addOn(source, 'later', { delay: HOUR_MS });
        work(source, async () => undefined);
        await until('the worker', async () => (await queues[source].getWorkersCount()) === 1 || undefined);
        await expect(moveFrom(source)).rejects.toMatchObject(REFUSED);
        expect(await idsOn(destination)).toEqual([]);
      });

      test("a copy that has run and been removed since the mover's crash is not made again", async () => {
        await addOn(source, 'once', { removeOnComplete: true });
        await crashWhileMoving(source);
        await runOne(destination, async () => undefined);
        expect(await moveFrom(source)).toMatchObject({ moved: 1, stayed: [] });
        expect([await idsOn(source), await idsOn(destination)]).toEqual([[], []]);
      });

      test("a move in the other direction finishes the crashed mover's batch first", async () => {
        await addOn(source, 'both');
        await crashWhileMoving(source);
        expect(await moveFrom(destination)).toMatchObject({ moved: 1, stayed: [] });
        expect([await idsOn(source), await idsOn(destination)]).toEqual([['both'], []]);
      });

      test('what producers add, change and remove during a batch reaches the destination', async () => {
        const changed = await addOn(source, 'changed');
        const removed = await addOn(source, 'removed');
        await moveInterrupted(source, () =>
          Promise.all([changed.updateData('new'), removed.remove(), addOn(source, 'added')]),
        );
        expect([await idsOn(source), await idsOn(destination)]).toEqual([[], ['added', 'changed']]);
        expect(await queues[destination].getJob('changed')).toMatchObject({ data: 'new' });
      });

      test('two movers at once move each job once, while a worker runs and removes the copies', async () => {
        const bulk = Array.from({ length: 600 }, (_, data) => ({
          name: 'job',
          data,
          opts: { removeOnComplete: true },
        }));
        await queues[source].addBulk(bulk);
        const ran: unknown[] = [];
        work(destination, async ({ data }) => ran.push(data), 50);
        expect(await Promise.all([moveFrom(source), moveFrom(source)])).toMatchObject([{ stayed: [] }, { stayed: [] }]);
        await until(
          'all jobs',
          async () => (ran.length >= 600 && (await idsOn(destination)).length === 0) || undefined,
        );
        expect([ran.length, new Set(ran).size, await idsOn(source)]).toEqual([600, 600, []]);
      });
    });

    test('a batch that Synod never got is dropped, so a job that has run on Redis since then does not run again', async () => {
      await addOn('redis', 'ran');
      await addOn('redis', 'waits');
      await crashWhileMoving('redis', 'synodMoveOpen');
      await runOne('redis', async () => undefined);
      expect(await moveFrom('redis')).toMatchObject({ moved: 1, stayed: [] });
      expect(await idsOn('synod')).toEqual(['waits']);
    });

    test("a dead worker's active job is a reason to refuse, but a worker in another database is none", async () => {
      await addOn('redis', 'job');
      const elsewhere = new Worker(
        name,
        async () => undefined,
        { connection: { url: url.replace(/2$/, '3') } },
        createRedisBackend,
      );
      await once(suite.open(elsewhere), 'drained');
      expect(await moveFrom('redis', { dryRun: true })).toMatchObject({ moved: 1 });
      const worker = work('redis', null);
      await worker.getNextJob('token');
      await worker.close(true);
      await until('the refusal', () =>
        moveFrom('redis').then(
          () => undefined,
          (error: Error) => /active jobs/.test(error.message) || undefined,
        ),
      );
    });

    test('a move without a prefix is refused if a worker or a job shows that an application has one', async () => {
      const unprefixed = { synod: { ...synod, prefix: undefined } };
      const database0 = url.replace(/2$/, '0');
      await suite.open(new Queue(name, { connection: { url: database0 } }, createRedisBackend)).add('job', {});
      const refusal = { ...REFUSED, message: expect.stringContaining(`shop.${name}`) as unknown };
      expect(await moveFrom('redis', { ...unprefixed, dryRun: true }, database0)).toMatchObject({ moved: 1 });
      const worker = work('synod', async () => undefined);
      await until('the worker', async () => (await queues.synod.getWorkersCount()) === 1 || undefined);
      await expect(moveFrom('redis', unprefixed, database0)).rejects.toMatchObject(refusal);
      await worker.close();
      await addOn('synod', 'job');
      await expect(moveFrom('redis', unprefixed, database0)).rejects.toMatchObject(refusal);
      const stated = { synod: { ...unprefixed.synod, sharedQueues: true } };
      expect(await moveFrom('redis', stated, database0)).toMatchObject({ moved: 1, synodQueue: name });
    });

    test("a token that can't cancel jobs copies none to Redis", async () => {
      await addOn('synod', 'job');
      const { token } = await client().access.createToken({ role: 'reader' });
      const reader = { synod: { ...synod, token } };
      expect(await moveFrom('synod', { ...reader, dryRun: true })).toMatchObject({ moved: 1 });
      await expect(moveFrom('synod', reader)).rejects.toMatchObject({ code: 'permissionDenied' });
      expect(await idsOn('redis')).toEqual([]);
    });

    test('a lost connection fails the move, with an error that names Redis', async () => {
      await addOn('redis', 'job');
      const redis = new Redis(url);
      const onProgress = () => redis.disconnect();
      await expect(moveFrom('redis', { onProgress }, redis)).rejects.toThrow('Redis has closed the connection');
    });

    test('the command warns that a move is unfinished even if its first batch fails', async () => {
      await addOn('redis', 'job');
      await addOn('synod', 'first');
      await client().queues.set(`shop.${name}`, { maxUnfinished: 1 });
      const stderr = expect.stringMatching(/max-unfinished.*The move is unfinished/s) as unknown;
      expect(await command(['--from', url, name])).toMatchObject({ status: 1, stderr });
    });

    test('in a folder of its own, the command says which packages it needs', async () => {
      const { cwd } = await suite.programs();
      const folder = mkdtempSync(join(suite.cluster().directory, 'mover-'));
      cpSync(join(cwd, 'node_modules/@synod'), join(folder, 'node_modules/@synod'), { recursive: true });
      const args = ['node_modules/@synod/client/synod-move.cjs', '--from', url, name];
      const env = { NODE_OPTIONS: '--require @synod/client/bullmq/register' };
      expect(await runToEnd(process.execPath, args, { cwd: folder, env })).toMatchObject({
        status: 1,
        stderr: expect.stringMatching(/^synod-move: .*npm install bullmq@6 ioredis.*\n$/) as unknown,
      });
    });

    test("the command takes the application's variables, explains itself, and never prints the password", async () => {
      const { cwd } = await suite.programs();
      writeFileSync(join(cwd, 'move-keys.cjs'), 'module.exports = ({ data }) => data;');
      const prefixed = suite.open(new Queue(name, { connection: { url }, prefix: '{app}' }, createRedisBackend));
      await prefixed.add('job', 'acme');
      const application = suite.open(new Queue(name, { connection: { url }, prefix: '{app}' }));
      const both = `${name} (${application.getBackend().clientName()} in Synod)`;
      const from = ['--from', url, '--prefix', '{app}'];
      const to = ['--to', url, '--prefix', '{app}'];
      const lists = expect.stringContaining(`has these queues: ${name}.`) as unknown;
      const variables = {
        SYNOD_BULLMQ_LIMIT_KEY: 'move-keys.cjs',
        NODE_OPTIONS: '--require @synod/client/bullmq/register',
      };
      for (const [args, expected, env] of [
        [from, { status: 2, stderr: lists }],
        [[...from, name, 'misspelt'], { status: 1, stderr: lists }],
        [
          ['--from', url, name],
          { status: 1, stderr: expect.stringContaining('database 2') as unknown },
          { SYNOD_BULLMQ_PREFIX: '' },
        ],
        [['--from', url.replace(PASSWORD, `${PASSWORD}-not`), name], { status: 1 }],
        [
          ['--from', url.replace(/2$/, '99'), name],
          { status: 1, stderr: expect.stringContaining("Can't use Redis") as unknown },
        ],
        [[...from, url], { status: 2 }],
        [[...from, '--dry-run', name], { status: 0, stdout: `${both}: 1 would move, 0 would stay\n` }],
        [
          [...from, name],
          { status: 0, stdout: `${both}: 1 moved, 0 stayed\n`, stderr: `${name}: 0 of 1\n${name}: 1 of 1\n` },
          variables,
        ],
        [[...to, 'misspelt'], { status: 1, stderr: lists }],
      ] as const) {
        const finished = await command(args, env);
        expect(finished).toMatchObject(expected);
        expect(finished.stdout + finished.stderr).not.toContain(PASSWORD);
      }
      expect(await application.getWaiting()).toMatchObject([{ id: '1', data: 'acme' }]);
      expect(
        await client().bulk.count({ queue: application.getBackend().clientName(), limitKey: 'acme' }),
      ).toMatchObject({ total: 1 });
    });
  });
}
