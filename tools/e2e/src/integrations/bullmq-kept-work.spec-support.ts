import { once } from 'node:events';
import type { UseSynodOptions } from '@synod/client/bullmq';
import { FlowProducer, Queue, QueueEvents, Worker } from 'bullmq';
import type { Job, JobsOptions, Processor, WorkerOptions } from 'bullmq';
import { Cluster, Redis } from 'ioredis';
import { untilPasses } from '../index.js';

/** What the tests share with the rest of their suite. */
export interface Suite {
  /** Calls `useSynod` again, which is like starting another process, and returns the test's queue in it. */
  readonly newQueue: (options?: UseSynodOptions) => Queue;
  readonly addresses: () => readonly string[];
  /** Counts a queue's jobs in the cluster, including those that BullMQ doesn't show. */
  readonly countJobs: (queue: string) => Promise<number>;
  readonly workerToken: () => string;
  readonly open: <Closable extends { close(): Promise<void> }>(closable: Closable) => Closable;
}

const HOUR_MS = 3_600_000;
const REFUSAL = { code: 'SYNOD_UNSUPPORTED' };
const connection = {};
const fail = () => Promise.reject(new Error('broken'));
const never = () => new Promise(() => undefined);

/** Declares the tests that no job or log row is dropped, doubled or given to another application. */
export function testKeptWork(suite: Suite): void {
  let queue: Queue;

  const work = (processor: Processor, options: Partial<WorkerOptions> = {}) =>
    suite.open(new Worker(queue.name, processor, { connection, ...options }));
  const flows = (options = { connection }) => suite.open(new FlowProducer(options));
  const node = (opts: JobsOptions = {}) => ({ name: 'job', queueName: queue.name, data: {}, opts });
  const rowsOf = async ({ id = '' }: Job) => (await queue.getJobLogs(id)).logs;
  const untilCounts = (counts: Record<string, number>) =>
    untilPasses('the counts', async () => expect(await queue.getJobCounts()).toMatchObject(counts));

  describe('what Redis would have kept', () => {
    beforeEach(() => {
      queue = suite.newQueue();
    });

    test.each<[string, () => object]>([
      ['a database', () => ({ db: 1 })],
      ['a URL with a database', () => ({ url: 'redis://localhost/1' })],
      ['a client with a database', () => new Redis({ db: 1, lazyConnect: true })],
      ['a client of sentinels', () => new Redis({ name: 'main', sentinels: [{ host: 'a' }], lazyConnect: true })],
      ['a client of a cluster', () => new Cluster([{ host: 'a' }], { lazyConnect: true })],
    ])('every class refuses %s for the same queue, until the queues are declared shared', async (_name, create) => {
      const options = { connection: create() };
      const refusal = expect.objectContaining(REFUSAL) as Error;
      expect(() => new Queue(queue.name, options)).toThrow(refusal);
      expect(() => new Worker(queue.name, never, options)).toThrow(refusal);
      expect(() => new QueueEvents(queue.name, options)).toThrow(refusal);
      await expect(flows(options).add(node())).rejects.toMatchObject(REFUSAL);
      await flows(options).add({ ...node(), prefix: `db1-${queue.name}` });
      expect(await queue.getWaitingCount()).toBe(0);

      suite.newQueue({ sharedQueues: true });
      await suite.open(new Queue(queue.name, options)).add('job', {});
      expect(await queue.getWaitingCount()).toBe(1);
    });

    test("a prefix separates databases, and a program that shares it neither runs nor removes the other's jobs", async () => {
      const shop = suite.open(new Queue(queue.name, { connection: { db: 1 }, prefix: 'shop' }));
      await shop.add('real', {});
      expect(await queue.getWaitingCount()).toBe(0);

      // Another spelling of the addresses hides the first program from the second, as another process would.
      suite.newQueue({ addresses: [...suite.addresses(), ...suite.addresses()] });
      const other = { connection: { db: 2 }, prefix: 'shop' };
      await expect(suite.open(new Queue(queue.name, other)).obliterate()).rejects.toMatchObject(REFUSAL);
      const processor = jest.fn(never);
      const errors: Error[] = [];
      work(processor, other).on('error', (error) => errors.push(error));
      await untilPasses('the return of the job', async () => expect(await shop.getDelayedCount()).toBe(1));
      expect(errors[0]).toMatchObject(REFUSAL);
      expect(processor).not.toHaveBeenCalled();
    });

    test("repeat is refused in a bulk and in a flow, but not in the copy of a scheduler's job", async () => {
      const repeated = node({ repeat: { every: HOUR_MS } } as JobsOptions);
      await expect(queue.addBulk([node(), repeated])).rejects.toMatchObject(REFUSAL);
      await expect(flows().add({ ...node(), children: [repeated] })).rejects.toMatchObject(REFUSAL);
      expect(await queue.getWaitingCount()).toBe(0);
      await queue.upsertJobScheduler('hourly', { every: HOUR_MS });
      const [{ name, opts }] = (await queue.getWaiting()) as [Job];
      await queue.add(name, {}, opts);
      expect(await queue.getWaitingCount()).toBe(2);
    });

    describe('with a deduplication ttl', () => {
      const deduplication = { id: 'report', ttl: HOUR_MS };
      const waitingNames = async () => (await queue.getWaiting()).map(({ name }) => name);

      async function complete(options: JobsOptions = {}): Promise<Job> {
        const worker = work(async () => undefined);
        const [job] = await Promise.all([
          queue.add('done', {}, { deduplication, ...options }),
          once(worker, 'completed'),
        ]);
        await worker.close();
        return job;
      }

      test.each<[string, (job: Job) => Promise<unknown>]>([
        ['remove', (job) => job.remove()],
        ['drain', () => queue.drain()],
        ['clean', () => queue.clean(-HOUR_MS, 0, 'wait')],
        ['obliterate', () => queue.obliterate()],
      ])('%s ends the ttl of a waiting job each time, and the next job starts a new ttl', async (_name, remove) => {
        for (const name of ['first', 'second']) await remove(await queue.add(name, {}, { deduplication }));
        const other = suite.newQueue();
        const added = await Promise.all([other, queue].map((adder) => adder.add('third', {}, { deduplication })));
        expect(added[0]?.id).toBe(added[1]?.id);
        expect(await waitingNames()).toEqual(['third']);
        expect(await queue.getJobCounts()).toMatchObject({ waiting: 1, delayed: 0, failed: 0 });
      });

      test('removing a completed job ends its ttl, and no other', async () => {
        const job = await complete();
        const other = { deduplication: { id: 'other', ttl: HOUR_MS } };
        await queue.add('other', {}, other);
        await job.remove();
        await queue.add('next', {}, { deduplication });
        await queue.add('duplicate', {}, other);
        expect(await waitingNames()).toEqual(['other', 'next']);
      });

      test('a ttl outlasts removeOnComplete, but not obliterate', async () => {
        await complete({ removeOnComplete: true });
        await queue.add('duplicate', {}, { deduplication });
        expect(await waitingNames()).toEqual([]);
        await queue.obliterate();
        await queue.add('next', {}, { deduplication });
        expect(await waitingNames()).toEqual(['next']);
      });

      test('obliterate leaves one mark of ended ttls, however many there were', async () => {
        await queue.obliterate();
        await (await queue.add('first', {}, { deduplication })).remove();
        await queue.obliterate();
        expect(await suite.countJobs(queue.name)).toBe(1);
      });

      test('a ttl drops the jobs with its id that have no ttl, however they are added', async () => {
        const { id } = await queue.add('first', {}, { deduplication });
        const duplicate = node({ deduplication: { id: deduplication.id } });
        expect((await queue.add('job', {}, duplicate.opts)).id).toBe(id);
        expect((await flows().add(duplicate)).job.id).toBe(id);
        const bulk = await queue.addBulk([node({ jobId: 'a' }), duplicate, node({ jobId: 'b' })]);
        expect(bulk.map((job) => job.id)).toEqual(['a', id, 'b']);
        expect(await queue.getWaitingCount()).toBe(3);
      });
    });

    describe('with log rows', () => {
      const rows = Array.from({ length: 1_500 }, (_, index) => `${index} `.padEnd(500, '.'));

      /** Resolves with the job when a `failed` listener has written a row after each of its attempts. */
      function logFailures(worker: Worker, attempts: number): Promise<Job> {
        const written: Promise<number>[] = [];
        return new Promise((resolve) => {
          worker.on('failed', (job) => {
            if (job && written.push(job.log(`failed ${job.attemptsMade}`)) === attempts)
              resolve(Promise.all(written).then(() => job));
          });
        });
      }

      test.each([true, false])(
        'a log that exceeds the buffer is whole when its job ends (awaited: %s)',
        async (awaits) => {
          const events = suite.open(new QueueEvents(queue.name, { connection })).on('progress', () => undefined);
          await events.waitUntilReady();
          const worker = work(async (job) => {
            for (const row of rows) {
              const written = Promise.all([job.log(row), job.updateProgress({ row })]);
              if (awaits) await written;
            }
          });
          const [job] = await Promise.all([queue.add('import', {}), once(worker, 'completed')]);
          expect(await rowsOf(job)).toEqual(rows);
        },
      );

      test("the logs of many short jobs are whole, although together they exceed their worker's memory", async () => {
        const jobs = await queue.addBulk(Array.from({ length: 60 }, () => node()));
        const longRows = ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(50_000));
        work((job) => Promise.all(longRows.map((row) => job.log(row))), { concurrency: 30 });
        await untilCounts({ completed: jobs.length });
        const logs = await Promise.all(jobs.map(rowsOf));
        expect(logs.filter((log) => log.join() !== longRows.join())).toHaveLength(0);
      });

      test("a failed listener's row follows a log that exceeds the buffer", async () => {
        await queue.add('import', {});
        const worker = work((job) => Promise.all(rows.map((row) => job.log(row))).then(fail));
        expect(await rowsOf(await logFailures(worker, 1))).toEqual([...rows, 'failed 1']);
      });

      test.each(['a single job', "a flow's child"])(
        "the rows of a failed listener are kept for each attempt of %s, with the job's stacks",
        async (kind) => {
          const retried = node({ attempts: 3 });
          await flows().add(kind === 'a single job' ? retried : { ...node(), children: [retried] });
          const worker = work(async (job) => {
            if (!job.parent) await job.updateData({ tries: job.attemptsMade });
            await fail();
          });
          const job = await logFailures(worker, 3);
          expect(await rowsOf(job)).toEqual(['failed 1', 'failed 2', 'failed 3']);
          expect((await queue.getJob(job.id ?? ''))?.stacktrace).toHaveLength(3);
        },
      );

      test('rows from before, beside and after an attempt keep their order, and can be cleared', async () => {
        const job = await queue.add('job', { page: 1 });
        expect(await Promise.all([job.log('before'), job.log('two\nlines')])).toEqual([1, 2]);
        suite.newQueue();
        let finish!: (value: unknown) => void;
        const finished = new Promise((resolve) => (finish = resolve));
        const worker = work((active) => active.log('inside').then(() => finished));
        await once(worker, 'active');
        await job.log('beside');
        finish(undefined);
        await untilCounts({ completed: 1 });
        await job.log('after');
        expect(await rowsOf(job)).toEqual(['before', 'two\nlines', 'inside', 'beside', 'after']);
        await job.clearLogs(3);
        expect(await rowsOf(job)).toEqual(['inside', 'beside', 'after']);
        await job.clearLogs();
        expect(await rowsOf(job)).toEqual([]);
        expect((await queue.getJob(job.id ?? ''))?.data).toEqual({ page: 1 });
      });
    });

    test("a worker that can't read jobs says so at its start, and doesn't run a job that has stalled", async () => {
      await queue.add('poison', {});
      const closed = work(never);
      await once(closed, 'active');
      await closed.close(true);
      suite.newQueue({ token: suite.workerToken() }).on('error', () => undefined);
      const processor = jest.fn(never);
      const errors: Error[] = [];
      work(processor, { maxStalledCount: 0 }).on('error', (error) => errors.push(error));
      await untilPasses('both errors', async () => expect(errors.slice(0, 2)).toMatchObject([REFUSAL, REFUSAL]));
      await untilCounts({ delayed: 1, active: 0 });
      expect(processor).not.toHaveBeenCalled();
    });
  });
}
