import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useSynod } from '@synod/client/bullmq';
import { DelayedError, FlowProducer, Queue, QueueEvents, WaitingError, Worker } from 'bullmq';
import type { Job, JobsOptions, Processor, WorkerOptions } from 'bullmq';
import { installBun } from '../harness/bun.js';
import { ROOT, runToEnd, until, untilPasses, type LocalCluster } from '../index.js';
import { useBullmqCluster } from './bullmq-cluster.spec-support.js';
import { testCounts } from './bullmq-counts.spec-support.js';
import { testDifferences } from './bullmq-differences.spec-support.js';
import { testKeptWork } from './bullmq-kept-work.spec-support.js';
import { testLimitKeys } from './bullmq-limit-keys.spec-support.js';
import { testPages } from './bullmq-pages.spec-support.js';
import { documentedStatuses, readDeclarations } from './bullmq-surface.js';

const HOUR_MS = 3_600_000;
const REFUSAL = { code: 'SYNOD_UNSUPPORTED' };
/** No coordinator has the events after this position, which is beyond the end of the log. */
const LOST_CURSOR = Buffer.from(`1-${Number.MAX_SAFE_INTEGER}-0`).toString('base64url');
const connection = {};

describe('BullMQ on a cluster that requires tokens', () => {
  const suite = useBullmqCluster();
  const { tokens, useRole, open, programs } = suite;
  let cluster: LocalCluster;
  let queueCount = 0;
  let queue: Queue;

  function work(processor: Processor | string | null, options: Partial<WorkerOptions> = {}): Worker {
    return open(new Worker(queue.name, processor, { connection, ...options }));
  }

  async function watch(): Promise<QueueEvents> {
    const events = open(new QueueEvents(queue.name, { connection }));
    await events.waitUntilReady();
    return events;
  }

  const read = async ({ id = '' }: Job) => (await queue.getJob(id)) as Job;
  const never = () => new Promise(() => undefined);
  const untilCounts = (counts: Record<string, number>) =>
    untilPasses('the counts', async () => expect(await queue.getJobCounts()).toMatchObject(counts));

  beforeAll(() => {
    cluster = suite.cluster();
  });
  beforeEach(() => {
    queueCount += 1;
    queue = open(new Queue(`queue-${queueCount}`, { connection }));
  });

  test('a retry is an attempt that sees the data, progress and error of the one before', async () => {
    const events = await watch();
    const progress: unknown[] = [];
    events.on('progress', ({ data }) => progress.push(data));
    work(async (job) => {
      if (job.attemptsMade > 0) return { data: job.data as unknown, progress: job.progress, reason: job.failedReason };
      await job.updateProgress({ page: 2 });
      await job.log('two\nlines');
      await job.updateData({ step: 2 });
      throw new RangeError('too far');
    });
    const job = await queue.add('https://example.com/a', { step: 1 }, { attempts: 2 });
    expect(await job.waitUntilFinished(events)).toEqual({
      data: { step: 2 },
      progress: { page: 2 },
      reason: 'too far',
    });
    expect(progress).toEqual([{ page: 2 }]);
    expect(await read(job)).toMatchObject({
      attemptsMade: 2,
      stacktrace: [expect.stringMatching(/^RangeError: too far\n.*bullmq\.spec/)],
    });
    expect(await queue.getJobLogs(job.id ?? '')).toEqual({ logs: ['two\nlines'], count: 1 });
    expect(await cluster.client.get(job.id ?? '')).toMatchObject({
      spec: { labels: { name: 'https://example.com/a' } },
      attempts: [{ errorType: 'RangeError' }, { state: 'succeeded' }],
    });
  });

  test('a job that has moved itself back to waiting starts again only when its processor has ended', async () => {
    const steps: unknown[] = [];
    const worker = work(async (job, token) => {
      if (steps.push(job.data) > 1) return;
      await job.moveToWait(token);
      await job.updateData('second');
      throw new WaitingError();
    });
    await Promise.all([queue.add('steps', 'first'), once(worker, 'completed')]);
    expect(steps).toEqual(['first', 'second']);
  });

  test('a jobId is taken until its job is removed, by hand or by a count', async () => {
    const add = (jobId: string, data: number) => queue.add('order', data, { jobId, removeOnComplete: 1 });
    await (await add('a', 0)).remove();
    const ran: unknown[] = [];
    const worker = work(async ({ data }) => ran.push(data));
    await Promise.all([add('a', 1), add('a', 1), once(worker, 'completed')]);
    await add('a', 2);
    await Promise.all([add('b', 3), once(worker, 'completed')]);
    await Promise.all([add('a', 4), once(worker, 'completed')]);
    expect(await queue.getJob('b')).toBeUndefined();
    await queue.remove('a');
    await Promise.all([add('a', 5), once(worker, 'completed')]);
    expect(ran).toEqual([1, 3, 4, 5]);
  });

  test.each([
    [{ id: 'simple' }, 'first'],
    [{ id: 'throttle', ttl: HOUR_MS }, 'first'],
    [{ id: 'keep-last', keepLastIfActive: true }, 'first'],
    [{ id: 'debounce', ttl: HOUR_MS, extend: true, replace: true }, 'second'],
  ])('deduplication with %j keeps the %s data', async (deduplication, kept) => {
    await queue.add('sync', 'first', { deduplication, delay: HOUR_MS });
    const { id } = await queue.add('sync', 'second', { deduplication, delay: HOUR_MS });
    expect(await queue.getDelayed()).toMatchObject([{ id, data: kept }]);
    expect(await queue.getDeduplicationJobId(deduplication.id)).toBe(id);
  });

  test.each([{}, { ttl: HOUR_MS }, { keepLastIfActive: true }])(
    'a jobId with the deduplication %j names its job, and is taken until that is removed',
    async (options) => {
      const events = await watch();
      const add = async (jobId: string | undefined, id?: string) =>
        (await queue.add('sync', {}, { ...(jobId && { jobId }), ...(id && { deduplication: { id, ...options } }) })).id;
      expect([await add('a', 'x'), await add('b', 'x'), await add(undefined, 'x')]).toEqual(['a', 'a', 'a']);
      expect([await add('a'), await add('a', 'y'), await add('b'), await add('b', 'y')]).toEqual(['a', 'a', 'b', 'b']);
      expect(await add('c', 'y')).toBe('c');
      expect(await queue.getDeduplicationJobId('x')).toBe('a');
      expect((await queue.getWaiting()).map(({ id }) => id)).toEqual(['a', 'b', 'c']);
      const worker = work(async ({ id }) => id);
      expect(await (await queue.getJob('a'))?.waitUntilFinished(events)).toBe('a');
      await untilCounts({ completed: 3 });
      await worker.close();
      await add('a', 'z');
      expect(await queue.getJobState('a')).toBe('completed');
      await queue.remove('a');
      await add('a', 'z');
      expect(await queue.getJobState('a')).toBe('waiting');
    },
  );

  test('a job that replaces another one, or is kept behind it, has its own jobId', async () => {
    const deduplication = { id: 'x', replace: true, keepLastIfActive: true };
    const add = async (jobId: string, delay = 0) =>
      (await queue.add('sync', jobId, { jobId, delay, deduplication })).id;
    expect([await add('a', HOUR_MS), await add('b')]).toEqual(['a', 'b']);
    expect(await queue.getJob('a')).toBeUndefined();
    const worker = work(null);
    const active = await worker.getNextJob('token');
    expect([active.id, await add('c'), await add('a')]).toEqual(['b', 'b', 'b']);
    await active.moveToCompleted(null, 'token', false);
    expect(await queue.getJob('c')).toBeUndefined();
    expect(await queue.getJob('a')).toMatchObject({ id: 'a', data: 'a' });
  });

  test('concurrent debounces all resolve, and leave one job with the data of a last call', async () => {
    const options = { delay: HOUR_MS, deduplication: { id: 'x', ttl: HOUR_MS, extend: true, replace: true } };
    const script = `
      require('@synod/client/bullmq').useSynod(${JSON.stringify({ addresses: cluster.addresses, token: tokens.submitter })});
      const queue = new (require('bullmq').Queue)('${queue.name}');
      const add = (_, index) => queue.add('sync', index, { jobId: process.pid + '-' + index, ...${JSON.stringify(options)} });
      Promise.all(Array.from({ length: 30 }, add)).then(() => queue.close());`;
    const { cwd } = await programs();
    const ends = await Promise.all([1, 2, 3].map(() => runToEnd(process.execPath, ['-e', script], { cwd })));
    expect(ends.map(({ status }) => status)).toEqual([0, 0, 0]);
    const jobs = await queue.getJobs();
    expect(jobs).toMatchObject([{ data: 29 }]);
    expect(jobs[0]?.id).toMatch(/-29$/);
  });

  test("a program that fetches jobs itself gets them in the order of BullMQ's priorities", async () => {
    await queue.addBulk([2_000_000, 1, 0].map((priority) => ({ name: 'job', data: {}, opts: { priority } })));
    expect(await queue.getJobCounts()).toMatchObject({ waiting: 1, prioritized: 2 });
    const worker = work(null);
    for (const priority of [0, 1, 2_000_000, undefined])
      expect((await worker.getNextJob('token'))?.priority).toBe(priority);
  });

  test.each([false, undefined, true])(
    'a worker takes only as many jobs as it may run (prefetch: %s)',
    async (prefetch) => {
      useRole('submitter', prefetch);
      const running: (() => void)[] = [];
      const finish = async (count: number) => {
        await untilPasses('the processors', async () => expect(running).toHaveLength(count));
        for (const resolve of running.splice(0)) resolve();
      };
      await queue.addBulk(Array.from({ length: 5 }, () => ({ name: 'job', data: {} })));
      const worker = work(() => new Promise<void>((resolve) => running.push(resolve)), { concurrency: 2 });
      await untilPasses('the first jobs', async () => expect(running).toHaveLength(2));
      await worker.pause(true);
      await finish(2);
      await untilCounts({ completed: 2, active: 0, waiting: 3 });
      worker.concurrency = 3;
      await worker.resume();
      await finish(3);
      await untilCounts({ completed: 5 });
      expect(worker.concurrency).toBe(3);
    },
  );

  describe('with prefetched jobs', () => {
    const JOBS = 80;
    const ids = Array.from({ length: JOBS }, (_, index) => `job-${index}`);
    /** The ids of the jobs whose processors were called. */
    let ran: string[];

    beforeEach(async () => {
      ran = [];
      useRole('operator');
      queue = open(new Queue(queue.name, { connection }));
    });

    const addBacklog = () => queue.addBulk(ids.map((jobId) => ({ name: 'job', data: 'old', opts: { jobId } })));
    const idAfter = ({ id = '' }: Job, steps: number) => ids[ids.indexOf(id) + steps] ?? '';

    async function isAssigned(id: string): Promise<boolean> {
      for await (const { attempts } of cluster.client.list({ queue: queue.name, uniqueKey: `id:${id}` })) {
        return attempts.length > 0;
      }
      return false;
    }

    /**
     * Works through a backlog in one slot. The first prefetched job that has another behind it calls `act`. On a busy
     * machine, the jobs may take too long to be prefetched. The backlog is then added again for a new worker.
     */
    async function whilePrefetched(
      act: (job: Job, worker: Worker) => Promise<unknown>,
      options = {},
    ): Promise<{ worker: Worker; job: Job; count: number }> {
      ran = [];
      await addBacklog();
      const prefetched = new Set<string | undefined>();
      let acting: Job | undefined;
      const worker = work(async (job) => {
        ran.push(job.id ?? '');
        if (acting || !(await isAssigned(idAfter(job, 1)))) return job.data as unknown;
        prefetched.add(idAfter(job, 1));
        if (!prefetched.has(job.id)) return job.data as unknown;
        acting = job;
        return act(job, worker);
      }, options);
      await until('a prefetched job, or the last', () => acting ?? (ran.length === JOBS || undefined));
      if (acting) return { worker, job: acting, count: ids.indexOf(acting.id ?? '') + 1 };
      await untilCounts({ completed: JOBS });
      await worker.close();
      await queue.clean(0, 0, 'completed');
      return whilePrefetched(act, options);
    }

    test('a processor sees its own job as active, the earlier ones as completed, and the next as waiting', async () => {
      const { job, count } = await whilePrefetched(async (active) => {
        const [state, counts, running, next] = await Promise.all([
          active.getState(),
          queue.getJobCounts('active', 'waiting', 'completed'),
          queue.getActive(),
          queue.getJob(idAfter(active, 1)),
        ]);
        const nextJob = [await next?.getState(), next?.attemptsStarted, next?.processedOn ?? null];
        return { state, counts, running: running.map(({ id }) => id), nextJob };
      });
      await untilCounts({ completed: JOBS });
      expect((await read(job)).returnvalue).toEqual({
        state: 'active',
        counts: { active: 1, waiting: JOBS - count, completed: count - 1 },
        running: [job.id],
        nextJob: ['waiting', 0, null],
      });
    });

    test.each<[string, (job: Job, worker: Worker) => Promise<unknown>]>([
      ['queue.pause', () => queue.pause()],
      ['rateLimit', () => queue.rateLimit(HOUR_MS)],
      ['worker.pause', (_job, worker) => worker.pause(true)],
      ['worker.close', async (_job, worker) => void worker.close()],
    ])('no job starts after %s, and the waiting jobs keep no attempt', async (_name, act) => {
      const { job, count } = await whilePrefetched(act);
      await untilCounts({ completed: count, active: 0, waiting: JOBS - count });
      await untilPasses('the give-back', async () => expect(await isAssigned(idAfter(job, 1))).toBe(false));
      expect(ran).toEqual(ids.slice(0, count));
    });

    test('drain removes them', async () => {
      const { count } = await whilePrefetched(() => queue.drain());
      await untilCounts({ completed: count, active: 0, waiting: 0 });
      expect(ran).toEqual(ids.slice(0, count));
    });

    test('they can be removed and changed, and QueueEvents reports each start once', async () => {
      const seen: Record<string, string[]> = {};
      const events = await watch();
      for (const name of ['waiting', 'active', 'completed', 'removed', 'stalled'] as const) {
        events.on(name, ({ jobId }: { jobId: string }) => {
          const isAddedAgain = name === 'waiting' && seen[jobId]?.includes('completed');
          seen[jobId] = isAddedAgain ? [name] : [...(seen[jobId] ?? []), name];
        });
      }
      const { job } = await whilePrefetched(async (active) => {
        await (await queue.getJob(idAfter(active, 2)))?.updateData('new');
        await queue.remove(idAfter(active, 1));
        await (await queue.getJob(idAfter(active, 3)))?.changePriority({ priority: 1 });
      });
      const removed = idAfter(job, 1);
      const changed = idAfter(job, 2);
      const last = idAfter(job, 3);
      const eventsOf = (id: string) => (id === removed ? ['waiting', 'removed'] : ['waiting', 'active', 'completed']);
      await untilPasses('the events', async () =>
        expect(seen).toEqual(Object.fromEntries(ids.map((id) => [id, eventsOf(id)]))),
      );
      expect(ran).toEqual([...ids.filter((id) => id !== removed && id !== last), last]);
      expect(await queue.getJob(changed)).toMatchObject({ returnvalue: 'new', attemptsStarted: 1 });
    });

    test('keepLastIfActive keeps the duplicate of a running job, and drops that of a prefetched one', async () => {
      const add = (id: string, name: string) => queue.add(name, id, { deduplication: { id, keepLastIfActive: true } });
      for (const id of ids.slice(0, 30)) await add(id, 'first');
      work(async ({ name, data }) => {
        if (name !== 'first') ran.push(data as string);
        else if (data === 'job-25') await Promise.all([add('job-25', 'again'), add('job-27', 'again')]);
      });
      await untilCounts({ completed: 31, active: 0, waiting: 0, delayed: 0 });
      expect(ran).toEqual(['job-25']);
    });

    test('drained fires once, after the last job has completed, also for a listener that came late', async () => {
      const seen: string[] = [];
      await whilePrefetched(async (_job, worker) => {
        worker.on('completed', ({ id = '' }) => seen.push(id)).on('drained', () => seen.push('drained'));
      });
      await untilPasses('the event', async () => expect(seen.slice(-2)).toEqual([ids.at(-1), 'drained']));
      expect(seen.indexOf('drained')).toBe(seen.length - 1);
    });

    test('a higher concurrency starts them beside the running job', async () => {
      const { job } = await whilePrefetched(
        async (active, worker) => {
          worker.concurrency = 2;
          await untilPasses('the next job', async () => expect(ran).toContain(idAfter(active, 1)));
        },
        { drainDelay: 3_600 },
      );
      await untilCounts({ completed: JOBS });
      expect(await job.getState()).toBe('completed');
    });

    test('a processor that has moved its job keeps its slot until it ends', async () => {
      let ranMeanwhile: string | undefined;
      const { job } = await whilePrefetched(async (active) => {
        await active.moveToDelayed(Date.now() + HOUR_MS, active.token);
        await untilCounts({ delayed: 1 });
        ranMeanwhile = ran.at(-1);
        throw new DelayedError();
      });
      await untilCounts({ completed: JOBS - 1 });
      expect(ranMeanwhile).toBe(job.id);
    });

    test.each([{ maxStalledCount: 0 }, { maxStartedAttempts: 1 }])('a worker with %j gets none', async (options) => {
      useRole('operator', true);
      await addBacklog();
      work((job) => isAssigned(idAfter(job, 1)), options);
      await untilCounts({ completed: JOBS });
      expect((await queue.getCompleted()).filter(({ returnvalue }) => returnvalue)).toEqual([]);
    });

    test('a program that fetches jobs itself gets none', async () => {
      useRole('operator', true);
      await addBacklog();
      const worker = work(null);
      let job: Job | undefined = await worker.getNextJob('token');
      for (let count = 0; count < 20; count += 1) {
        await job?.moveToCompleted(null, 'token', false);
        job = await worker.getNextJob('token');
      }
      expect(await isAssigned(idAfter(job, 1))).toBe(false);
    });
  });

  test('a job fails when it has stalled more often than its worker allows', async () => {
    const job = await queue.add('poison', {}, { attempts: 5 });
    const closed = work(never);
    await once(closed, 'active');
    await closed.close(true);
    // This processor leaves its job active, so the lock expires.
    const worker = work(() => Promise.reject(new DelayedError()), { lockDuration: 50, stalledInterval: 50 });
    await Promise.all([once(worker, 'stalled'), once(worker, 'failed')]);
    expect(await read(job)).toMatchObject({ stalledCounter: 2, failedReason: 'job stalled more than allowable limit' });
  });

  test('a return value that the cluster refuses fails the job, and completed does not fire', async () => {
    const completed = jest.fn();
    const worker = work(async () => 'x'.repeat(100_000))
      .on('completed', completed)
      .on('error', () => undefined);
    const [job] = await Promise.all([queue.add('large', {}), new Promise((resolve) => worker.on('failed', resolve))]);
    expect(await job.getState()).toBe('failed');
    expect(completed).not.toHaveBeenCalled();
  });

  test("a flow's parent waits for a failed child's retry, and gets the values of removed children", async () => {
    const events = await watch();
    const flows = open(new FlowProducer({ connection }));
    const node = (name: string, opts: JobsOptions = {}) => ({ name, queueName: queue.name, opts });
    const flow = {
      ...node('sum', { jobId: 'report' }),
      children: [node('good', { removeOnComplete: true }), node('optional', { removeOnFail: true }), node('flaky')],
    };
    const { job, children = [] } = await flows.add(flow);
    expect(await queue.getJobCounts()).toMatchObject({ waiting: 3, 'waiting-children': 1 });
    const worker = work(async (active) => {
      if (['optional', 'flaky'].includes(active.name) && active.attemptsMade === 0) throw new Error('not yet');
      return active.name === 'sum' ? Object.values(await active.getChildrenValues<string>()) : active.name;
    });
    await untilCounts({ failed: 1, waiting: 0, active: 0 });
    await expect(children[2]?.job.remove()).rejects.toMatchObject(REFUSAL);
    expect(await queue.getWaitingChildren()).toMatchObject([{ id: 'report' }]);
    expect(await queue.getWaitingChildrenCount()).toBe(1);
    await children[2]?.job.retry();
    expect(await job.waitUntilFinished(events)).toEqual(['good', 'flaky']);
    await worker.close();
    await expect(flows.add(flow)).rejects.toMatchObject(REFUSAL);
    expect(await queue.getJobCounts()).toMatchObject({ waiting: 0, completed: 2, failed: 0 });
    await job.remove({ removeChildren: false });
    await flows.add(flow);
    expect(await queue.getJobCounts()).toMatchObject({ waiting: 3, completed: 1 });
    expect(await queue.getJob(children[2]?.job.id ?? '')).toMatchObject({ returnvalue: 'flaky' });
  });

  test("a flow's children have their own jobIds, which are taken until they are removed", async () => {
    const events = await watch();
    const flows = open(new FlowProducer({ connection }));
    const node = (jobId?: string, opts: JobsOptions = {}) => ({
      name: 'job',
      queueName: queue.name,
      opts: { ...(jobId && { jobId }), ...opts },
    });
    const middle = { ...node('middle'), children: [node('leaf'), node('gone', { removeOnComplete: true }), node()] };
    const flow = { ...node('root'), children: [middle] };
    const { job, children } = await flows.add(flow);
    const generatedId = children?.[0]?.children?.[2]?.job.id ?? '';
    await flows.add({ ...node('root'), children: [node('middle')] });
    await queue.addBulk(['middle', 'leaf'].map((jobId) => ({ name: 'job', data: {}, opts: { jobId } })));
    for (const other of [
      { ...node('other'), children: [node('new'), node('middle')] },
      { ...node('other'), children: [{ ...node('new'), children: [node('new')] }] },
      { ...node('root'), children: [node('new')] },
      flow,
    ])
      await expect(flows.add(other)).rejects.toMatchObject(REFUSAL);
    expect(await queue.getJobCounts()).toMatchObject({ waiting: 3, 'waiting-children': 2 });
    const states = await Promise.all(['middle', 'leaf', generatedId, 'new'].map((id) => queue.getJobState(id)));
    expect(states).toEqual(['waiting-children', 'waiting', 'waiting', 'unknown']);

    const worker = work(async (active) => Object.keys(await active.getChildrenValues()));
    expect(await job.waitUntilFinished(events)).toEqual([`bull:${queue.name}:middle`]);
    await worker.close();
    expect((await queue.getJob('middle'))?.returnvalue).toContain(`bull:${queue.name}:leaf`);
    await queue.remove('leaf');
    await queue.addBulk(['middle', 'leaf', 'gone'].map((jobId) => ({ name: 'job', data: {}, opts: { jobId } })));
    expect((await queue.getWaiting()).map(({ id }) => id)).toEqual(['leaf', 'gone']);
  });

  test('failParentOnFailure fails the ancestors at once, and names the child that has failed', async () => {
    const flows = open(new FlowProducer({ connection }));
    const opts = { failParentOnFailure: true };
    const unserved = { name: 'unserved', queueName: `${queue.name}-unserved` };
    const { job, children = [] } = await flows.add({
      name: 'root',
      queueName: queue.name,
      children: [
        { ...unserved, opts },
        {
          name: 'middle',
          queueName: queue.name,
          opts,
          children: [unserved, { name: 'bad', queueName: queue.name, opts }],
        },
      ],
    });
    work(() => Promise.reject(new Error('broken')));
    await untilCounts({ failed: 3, 'waiting-children': 0 });
    expect((await read(job)).failedReason).toBe(`child bull:${queue.name}:${children[1]?.job.id} failed`);
  });

  test('continueParentOnFailure starts the parent while its other children are unfinished', async () => {
    const events = await watch();
    const { job } = await open(new FlowProducer({ connection })).add({
      name: 'root',
      queueName: queue.name,
      children: [
        { name: 'unserved', queueName: `${queue.name}-unserved`, opts: { failParentOnFailure: true } },
        { name: 'bad', queueName: queue.name, opts: { continueParentOnFailure: true } },
      ],
    });
    work(async (active) => {
      if (active.name === 'bad') throw new Error('broken');
      return Object.values(await active.getIgnoredChildrenFailures());
    });
    expect(await job.waitUntilFinished(events)).toEqual(['broken']);
  });

  test('a parent waits for a halted child whose own failure it would ignore', async () => {
    const node = (name: string, opts: JobsOptions = {}) => ({ name, queueName: queue.name, opts });
    const middle = { ...node('middle', { ignoreDependencyOnFailure: true }), children: [node('bad')] };
    await open(new FlowProducer({ connection })).add({ ...node('root'), children: [middle] });
    work(() => Promise.reject(new Error('broken')));
    await untilCounts({ failed: 1, waiting: 0, active: 0, 'waiting-children': 2 });
    expect(await queue.getWaitingChildren()).toHaveLength(2);
  });

  test('a job scheduler is a schedule, and upserting it again adds no run', async () => {
    const upsert = () => queue.upsertJobScheduler('each hour', { every: HOUR_MS }, { name: 'report', data: { a: 1 } });
    await Promise.all([upsert(), upsert()]);
    await upsert();
    expect(await queue.getJobs()).toMatchObject([{ name: 'report', data: { a: 1 }, repeatJobKey: 'each hour' }]);
    expect(await queue.getJobSchedulers()).toMatchObject([
      { key: 'each hour', every: HOUR_MS, template: { data: { a: 1 } } },
    ]);
    expect([await queue.removeJobScheduler('each hour'), await queue.removeJobScheduler('each hour')]).toEqual([
      true,
      false,
    ]);

    await queue.upsertJobScheduler('yearly', {
      pattern: '0 9 1 1 *',
      tz: 'Asia/Tokyo',
      startDate: '2090-06-01',
    });
    expect(await cluster.client.schedules.preview(`${queue.name}/yearly`, { count: 2 })).toEqual([
      Date.UTC(2091, 0),
      Date.UTC(2092, 0),
    ]);

    await queue.drain();
    await queue.upsertJobScheduler('tick', { pattern: '* * * * * *' });
    expect(
      (
        await once(
          work(async () => undefined),
          'completed',
        )
      )[0],
    ).toMatchObject({ name: 'tick' });
    await queue.removeJobScheduler('tick');
  });

  const untilSkipped = (id: string) =>
    untilPasses('a skipped time', async () =>
      expect((await cluster.client.schedules.get(`${queue.name}/${id}`)).counts.skipped).toBeGreaterThan(0),
    );

  test("a scheduler's limit counts runs, which a job that waits for its retry doesn't hold up", async () => {
    const opts = { attempts: 2, backoff: HOUR_MS };
    await queue.upsertJobScheduler('tick', { every: 1_000, limit: 2 }, { name: 'old', opts });
    await untilSkipped('tick');
    await queue.upsertJobScheduler('tick', { every: 1_000, limit: 2 }, { name: 'new', opts });
    work(() => Promise.reject(new Error('a passing fault')));
    await untilCounts({ delayed: 2 });
    expect(await queue.getJobs()).toMatchObject([{ name: 'new' }, { name: 'new' }]);
    expect((await cluster.client.schedules.get(`${queue.name}/tick`)).nextNominalMs).toBeUndefined();
  });

  test("a scheduler's due job gets the template of each upsert, and goes with its timing", async () => {
    const upsertAtOnce = (name: string, data: number) =>
      Promise.all([1, 2, 3, 4].map(() => queue.upsertJobScheduler('report', { every: HOUR_MS }, { name, data })));
    for (const [name, data] of [
      ['a', 1],
      ['a', 2],
      ['b', 3],
    ] as const) {
      await upsertAtOnce(name, data);
      expect(await queue.getJobs()).toMatchObject([{ name, data }]);
    }
    await queue.upsertJobScheduler('report', { pattern: '0 0 29 2 *' });
    expect(await queue.getJobs()).toEqual([]);
  });

  test('an upsert adds the due job that an interrupted upsert has removed, and adds it once', async () => {
    const upsert = () => queue.upsertJobScheduler('report', { every: HOUR_MS });
    await upsert();
    const [removedId = ''] = (await cluster.client.schedules.get(`${queue.name}/report`)).activeJobIds;
    await cluster.client.cancel(removedId, { reason: 'replaced by an upsert of its scheduler' });
    await Promise.all([upsert(), upsert()]);
    expect(await queue.getWaitingCount()).toBe(1);
  });

  test("only its scheduler removes a scheduler's due job", async () => {
    await queue.upsertJobScheduler('tick', { pattern: '* * * * * *' });
    await untilSkipped('tick');
    const [due] = await queue.getWaiting();
    await queue.drain(true);
    expect(await queue.clean(0, 0, 'wait')).toEqual([]);
    await expect(due?.remove()).rejects.toThrow('belongs to a job scheduler');
    await queue.removeJobScheduler('tick');
    expect(await queue.getJobs()).toEqual([]);
  });

  test("a scheduler's next run can't be promoted or removed, and the caller is told", async () => {
    const next = await queue.upsertJobScheduler('yearly', { pattern: '0 0 1 1 *' });
    await expect(next.promote()).rejects.toMatchObject({ code: 'SYNOD_UNSUPPORTED' });
    await expect(next.remove()).rejects.toThrow('belongs to a job scheduler');
    await queue.removeJobScheduler('yearly');
    await expect(next.promote()).rejects.toThrow('Missing key');
  });

  test("updateData fails with BullMQ's error if the finished job is removed meanwhile", async () => {
    const jobs = await queue.addBulk(Array.from({ length: 10 }, () => ({ name: 'job', data: {} })));
    work(async () => undefined);
    await untilCounts({ completed: 10 });
    for (const job of jobs) {
      const [, update] = await Promise.allSettled([job.remove(), job.updateData({ isPurged: true })]);
      expect(update.status === 'rejected' ? String(update.reason) : 'updated').toMatch(/^updated$|Missing key/);
    }
  });

  test('an upsert converts a scheduler of version 0.6, and leaves one of its two waiting jobs', async () => {
    const upsert = () => queue.upsertJobScheduler('tick', { every: HOUR_MS });
    const { schedules } = cluster.client;
    const scheduleId = `${queue.name}/tick`;
    await upsert();
    await schedules.set(scheduleId, { ...(await schedules.get(scheduleId)).spec, overlap: 'bufferOne' });
    await schedules.trigger(scheduleId);
    await untilCounts({ waiting: 1, delayed: 1 });
    await upsert();
    expect(await queue.getJobCounts()).toMatchObject({ waiting: 1, delayed: 0 });
    expect((await schedules.get(scheduleId)).spec.overlap).toBe('skipIfPending');
  });

  test("the jobId of a flow's removed root is free for a single job", async () => {
    const flows = open(new FlowProducer({ connection }));
    const node = (opts: JobsOptions = {}) => ({ name: 'job', data: {}, queueName: queue.name, opts });
    await flows.addBulk(
      ['a', 'b', 'c', 'kept'].map((jobId) => ({
        ...node({ jobId, removeOnComplete: jobId !== 'kept' }),
        children: [node()],
      })),
    );
    const worker = work(async () => undefined);
    await untilCounts({ completed: 5, waiting: 0, active: 0, 'waiting-children': 0 });
    await worker.close();
    await queue.add('job', {}, { jobId: 'a' });
    await queue.addBulk([node({ jobId: 'b' }), node({ jobId: 'kept' })]);
    await flows.add({ ...node({ jobId: 'c' }), children: [] });
    expect((await queue.getWaiting()).map(({ id }) => id)).toEqual(['a', 'b', 'c']);
    await queue.remove('kept', { removeChildren: false });
    await queue.add('job', {}, { jobId: 'kept' });
    expect(await queue.getJobState('kept')).toBe('waiting');
  });

  test('an age of null is no limit on the age of kept jobs', async () => {
    await queue.add('job', {}, { removeOnComplete: { age: null as never, count: 5 } });
    await once(
      work(async () => undefined),
      'completed',
    );
    expect(await queue.getCompletedCount()).toBe(1);
  });

  test.each([false, true])('a job is no longer replaced once its ttl has passed (extend: %s)', async (extend) => {
    const options = { deduplication: { id: 'a', ttl: 1, replace: true, extend }, delay: HOUR_MS };
    await queue.add('first', {}, options);
    await untilPasses('the ttl to pass', async () => expect(await queue.getDeduplicationJobId('a')).toBeNull());
    await queue.add('second', {}, options);
    expect((await queue.getDelayed()).map(({ name }) => name)).toEqual(['first', 'second']);
  });

  test('a ttl below a second ends while its job is still waiting', async () => {
    const options = { deduplication: { id: 'a', ttl: 10 } };
    await queue.add('first', {}, options);
    await untilPasses('the ttl to pass', async () => expect(await queue.getDeduplicationJobId('a')).toBeNull());
    await queue.add('second', {}, options);
    expect(await queue.getWaitingCount()).toBe(2);
  });

  test('freeing a deduplication id succeeds while its job is ending', async () => {
    work(async () => undefined);
    for (let round = 0; round < 20; round += 1) {
      await queue.add('job', {}, { deduplication: { id: 'a' } });
      await queue.removeDeduplicationKey('a');
    }
    await untilCounts({ completed: 20 });
  });

  test('a processor that frees its deduplication id lets the next job with that id start beside it', async () => {
    const options = { deduplication: { id: 'a' } };
    work(
      async (job) => {
        if (job.name === 'first' && (await job.removeDeduplicationKey())) await queue.add('second', {}, options);
        return never();
      },
      { concurrency: 2 },
    );
    await queue.add('first', {}, options);
    await untilCounts({ active: 2 });
  });

  test('a worker that is not running yet gets no job when it connects', async () => {
    const { id = '' } = await queue.add('job', {});
    await work(never, { autorun: false }).waitUntilReady();
    await untilPasses('the worker to be draining', async () => {
      const workers = await cluster.client.workers();
      expect(workers).toContainEqual(
        expect.objectContaining({ handlers: [`bullmq:${queue.name}`], scheduling: 'draining' }),
      );
    });
    expect(await cluster.client.get(id)).toMatchObject({ state: 'ready', attempts: [] });
  });

  test('a limiter starts all jobs of a period at once, and no more', async () => {
    useRole('operator');
    await queue.addBulk(Array.from({ length: 25 }, () => ({ name: 'job', data: {} })));
    work(async () => undefined, { limiter: { max: 20, duration: HOUR_MS } });
    await untilCounts({ completed: 20, waiting: 5, active: 0 });
    expect(await queue.getRateLimitTtl()).toBeGreaterThan(HOUR_MS / 2);
    expect(await queue.getRateLimitTtl(21)).toBe(0);
    await expect(async () => work(null, { limiter: { max: 1, duration: 25 * HOUR_MS } })).rejects.toMatchObject(
      REFUSAL,
    );
  });

  test("a job's delay reads back as it was last asked for, by a back-off or by changeDelay", async () => {
    work(() => Promise.reject(new Error('not yet')));
    const job = await queue.add('job', {}, { attempts: 2, backoff: HOUR_MS });
    await untilCounts({ delayed: 1 });
    expect(await read(job)).toMatchObject({ delay: HOUR_MS });
    await job.changeDelay(2 * HOUR_MS);
    expect(await read(job)).toMatchObject({ delay: 2 * HOUR_MS, attemptsMade: 1 });
  });

  test('a processor clears the log rows of its own and of earlier attempts', async () => {
    const events = await watch();
    work(async (job) => {
      await job.log(`first ${job.attemptsMade}`);
      if (job.attemptsMade === 0) throw new Error('again');
      await job.clearLogs(1);
      return job.log('last');
    });
    const job = await queue.add('job', {}, { attempts: 2 });
    expect(await job.waitUntilFinished(events)).toBe(2);
    expect(await queue.getJobLogs(job.id ?? '')).toEqual({ logs: ['first 1', 'last'], count: 2 });
  });

  test("a listener's row and progress for a job that has been removed cause no error", async () => {
    const worker = work(async () => undefined);
    await queue.add('job', {}, { removeOnComplete: true });
    const [job] = (await once(worker, 'completed')) as [Job];
    expect(await Promise.all([job.log('late'), job.updateProgress(100)])).toEqual([0, undefined]);
  });

  test('an error that a processor logs is stored as its text', async () => {
    const worker = work((job) => job.log(new Error('two\nlines') as unknown as string));
    const [{ id = '' }] = await Promise.all([queue.add('job', {}), once(worker, 'completed')]);
    expect((await queue.getJobLogs(id)).logs).toEqual(['Error: two\nlines']);
  });

  test('a callback that runs just after its processor has returned can change the data', async () => {
    const late = new Promise<Job>((resolve) => work(async (job) => void setImmediate(resolve, job)));
    await queue.add('job', {});
    const job = await late;
    await job.updateData('changed');
    expect(await read(job)).toMatchObject({ data: 'changed' });
  });

  test("getMetrics counts removed jobs and a flow's jobs, and no attempt that is retried", async () => {
    const node = { name: 'good', queueName: queue.name };
    await open(new FlowProducer({ connection })).add({ ...node, children: [node] });
    await queue.add('good', {}, { removeOnComplete: true });
    await queue.add('bad', {}, { attempts: 2 });
    const processor: Processor = ({ name }) => (name === 'bad' ? Promise.reject(new Error(name)) : Promise.resolve());
    work(processor, { metrics: { maxDataPoints: 60 } });
    await untilCounts({ completed: 2, failed: 1, waiting: 0, active: 0 });
    const totalOf = async (type: 'completed' | 'failed') => {
      const { meta, data } = await queue.getMetrics(type);
      return data.reduce((sum, count) => sum + count, meta.count - meta.prevCount);
    };
    expect([await totalOf('completed'), await totalOf('failed')]).toEqual([3, 1]);
  });

  describe('with more log rows than a record holds', () => {
    const rows = Array.from({ length: 100 }, (_, index) => `private ${index} `.padEnd(100, '.'));
    const logRows = (job: Job) => Promise.all(rows.map((row) => job.log(row)));

    async function outputOf(jobId: string): Promise<string> {
      const { attempts } = await cluster.client.get(jobId);
      const pieces = attempts.map(({ stdoutTail }) => stdoutTail);
      for (const { attempt } of attempts)
        for await (const { data } of cluster.client.logs(jobId, { attempt })) pieces.push(data);
      return Buffer.concat(pieces).toString();
    }

    test('the rows outlive a worker that closes, and clearLogs keeps the last ones', async () => {
      const worker = work(logRows);
      const [{ id = '' }] = await Promise.all([queue.add('job', {}), once(worker, 'completed')]);
      await worker.close();
      expect((await queue.getJobLogs(id)).logs).toEqual(rows);
      await (await queue.getJob(id))?.clearLogs(60);
      expect((await queue.getJobLogs(id)).logs).toEqual(rows.slice(40));
      expect(await outputOf(id)).not.toContain('private 39');
    });

    test.each([false, true])('a completed listener clears only the rows (removeOnComplete: %s)', async (removed) => {
      const worker = work(async (job) => {
        await logRows(job);
        if (job.attemptsMade === 0) throw new RangeError('again');
        await job.updateProgress(80);
        return 'sent';
      });
      const purged = new Promise<PromiseSettledResult<void>[]>((resolve) => {
        worker.on('completed', (job) => resolve(Promise.allSettled([job.clearLogs(), job.updateData({})])));
      });
      const options = { jobId: 'mail', attempts: 2, backoff: 1, removeOnComplete: removed };
      await worker.pause();
      const job = await queue.add('job', { address: 'private' }, options);
      let jobId = '';
      for await (const record of cluster.client.list({ queue: queue.name })) jobId = record.jobId;
      await worker.resume();
      expect(await purged).toMatchObject([{ status: 'fulfilled' }, { status: removed ? 'rejected' : 'fulfilled' }]);
      expect(await queue.getJobLogs('mail')).toEqual({ logs: [], count: 0 });
      expect(await outputOf(jobId)).not.toContain('private');
      const kept = { data: {}, progress: 80, returnvalue: 'sent', attemptsMade: 2, stacktrace: [expect.any(String)] };
      expect(await read(job)).toEqual(removed ? undefined : expect.objectContaining(kept));
    });

    test('a delayed job and a child of a flow can be cleared', async () => {
      work(async (job) => {
        await logRows(job);
        if (job.name === 'delayed') throw new Error('again');
      });
      const delayed = await queue.add('delayed', {}, { attempts: 2, backoff: HOUR_MS });
      const node = { name: 'step', queueName: queue.name };
      const { children = [] } = await open(new FlowProducer({ connection })).add({ ...node, children: [node] });
      await untilCounts({ delayed: 1, completed: 2 });
      for (const job of [delayed, ...children.map((child) => child.job)]) {
        await job.clearLogs(1);
        expect((await queue.getJobLogs(job.id ?? '')).logs).toEqual(rows.slice(-1));
      }
      expect(await read(delayed)).toMatchObject({ delay: HOUR_MS, failedReason: 'again' });
      await untilCounts({ delayed: 1, completed: 2 });
    });
  });

  test.each([3, 150])('jobs with %d different priorities are counted for each', async (priorities) => {
    const jobs = Array.from({ length: 2 * priorities }, (_, index) => ({ priority: Math.floor(index / 2) }));
    await queue.addBulk(jobs.slice(1).map((opts) => ({ name: 'job', data: {}, opts })));
    expect(await queue.getCountsPerPriority([0, 2, 999])).toEqual({ 0: 1, 2: 2, 999: 0 });
  });

  test('progress outlasts the attempts that a record keeps', async () => {
    const worker = work(async (job, token) => {
      if (job.attemptsStarted === 1) await job.updateProgress({ page: 7 });
      if (job.attemptsStarted === 18) return;
      await job.moveToWait(token);
      throw new WaitingError();
    });
    const [job] = await Promise.all([queue.add('poll', {}), once(worker, 'completed')]);
    expect((await read(job)).progress).toEqual({ page: 7 });
  });

  test("a token for one queue gets that queue's paused event", async () => {
    const { token } = await cluster.client.access.createToken({ role: 'reader', queues: [queue.name] });
    useSynod({ addresses: cluster.addresses, token });
    const paused = once(await watch(), 'paused');
    await cluster.client.queues.pause(queue.name);
    await expect(paused).resolves.toBeDefined();
  });

  test('when events were lost, QueueEvents says so, goes on with the oldest, and answers those who wait', async () => {
    const [job] = await Promise.all([
      queue.add('job', {}, { removeOnComplete: true }),
      once(
        work(async () => 5),
        'completed',
      ),
    ]);
    const events = open(new QueueEvents(queue.name, { connection, lastEventId: LOST_CURSOR }));
    const next = (name: string) => new Promise((resolve) => events.once(name as 'error', resolve));
    void next('completed:gone');
    expect(await Promise.all(['error', 'completed', 'failed:gone'].map(next))).toMatchObject([
      { cause: { code: 'outOfRange' } },
      { jobId: job.id, returnvalue: 5 },
      { failedReason: expect.stringContaining('is unknown') as string },
    ]);
  });

  // Bun has an HTTP/2 of its own, which once failed here.
  if (process.versions['bun'] !== undefined) {
    test('concurrent jobs whose data exceeds the default memory of an HTTP/2 session arrive whole', async () => {
      const texts = Array.from({ length: 64 }, (_, index) => String(index).padEnd(200_000, 'a'));
      await Promise.all(texts.map((text, index) => queue.add(String(index), text, { removeOnComplete: true })));
      const isWhole: boolean[] = [];
      work(async ({ name, data }) => isWhole.push(data === texts[Number(name)]), { concurrency: texts.length });
      await untilPasses('the jobs', async () => expect(isWhole).toEqual(texts.map(() => true)));
    });
  }

  test('a sandboxed processor reports its progress and its result', async () => {
    const file = join(cluster.directory, 'processor.cjs');
    writeFileSync(file, 'module.exports = async (job) => { await job.updateProgress(50); return process.ppid; };');
    const [job] = await Promise.all([queue.add('sandboxed', {}), once(work(file), 'completed')]);
    expect(await read(job)).toMatchObject({ progress: 50, returnvalue: process.pid });
  });

  test("a limiter needs an operator, and goes with the code, while the queue's other settings stay", async () => {
    const limiter = { max: 5, duration: 1_000 };
    const settings = async () => (await cluster.client.queues.get(queue.name)).settings;
    const denied = work(null, { limiter }).on('error', () => undefined);
    await expect(denied.waitUntilReady()).rejects.toMatchObject({ cause: { code: 'permissionDenied' } });
    useRole('operator');
    const managed = open(new Queue(queue.name, { connection }));
    await managed.setGlobalConcurrency(3);
    await managed.setGlobalRateLimit(100, 1_000);
    const limited = work(null, { limiter });
    await limited.waitUntilReady();
    await limited.close();
    await work(null).waitUntilReady();
    expect((await settings()).defaultRate).toEqual({ tokens: 5, perMs: 1_000, burst: 5, fixedWindow: true });
    await work(null).getNextJob('token');
    expect((await settings()).defaultRate).toBeUndefined();
    expect(await queue.getMeta()).toMatchObject({ concurrency: 3, max: 100, duration: 1_000 });
  });

  test('the strictest limiter of the live workers applies, and ends with the last worker that declares it', async () => {
    useRole('operator');
    const limit = async () => (await cluster.client.queues.get(queue.name)).settings.defaultRate?.tokens;
    const strict = work(null, { limiter: { max: 2, duration: HOUR_MS } });
    await strict.waitUntilReady();
    const loose = work(null, { limiter: { max: 5, duration: HOUR_MS } });
    await loose.waitUntilReady();
    await work(null).getNextJob('token');
    expect(await limit()).toBe(2);
    await strict.close();
    await untilPasses('the other limiter', async () => expect(await limit()).toBe(5));
    await loose.close();
    await untilPasses('no limiter', async () => expect(await limit()).toBeUndefined());
  });

  test('resuming a queue that is not paused leaves its rateLimit alone', async () => {
    useRole('operator');
    const managed = open(new Queue(queue.name, { connection }));
    await managed.rateLimit(HOUR_MS);
    await managed.resume();
    expect(await managed.getRateLimitTtl()).toBeGreaterThan(HOUR_MS / 2);
  });

  test.each(['a single job', "a flow's child"])(
    'one retry runs %s once more, and its counters outlast the attempts that a record keeps',
    async (kind) => {
      const template = { name: 'job', queueName: queue.name, opts: { attempts: 20 } };
      const flow = kind === 'a single job' ? template : { name: 'root', queueName: queue.name, children: [template] };
      const added = await open(new FlowProducer({ connection })).add(flow);
      const { job } = added.children?.[0] ?? added;
      let runs = 0;
      work(async (active, token) => {
        runs += 1;
        if (runs > 3) throw new Error('broken');
        await active.moveToWait(token);
        throw new WaitingError();
      });
      await untilCounts({ failed: 1 });
      await untilPasses('the retry', () => job.retry());
      await untilCounts({ failed: 1, waiting: 0, active: 0 });
      expect(runs).toBe(24);
      expect(await read(job)).toMatchObject({ attemptsMade: 21, attemptsStarted: 24 });
    },
  );

  test("a back-off beyond the cluster's longest delay waits for that long", async () => {
    work(() => Promise.reject(new Error('not yet')));
    const job = await queue.add('job', {}, { attempts: 2, backoff: 400 * 24 * HOUR_MS });
    await untilCounts({ delayed: 1 });
    expect(await read(job)).toMatchObject({ delay: 366 * 24 * HOUR_MS, attemptsMade: 1 });
  });

  testPages({ newQueue: () => queue, open });

  testLimitKeys({
    programs,
    token: (role) => tokens[role],
    cluster: () => cluster,
    newQueue(limitKey, role = 'submitter', options = {}) {
      useSynod({ addresses: cluster.addresses, token: tokens[role], workerToken: tokens.worker, limitKey, ...options });
      return open(new Queue(queue.name, { connection }));
    },
    open,
  });

  testCounts({ queue: () => queue, open });

  testKeptWork({
    addresses: () => cluster.addresses,
    async countJobs(name) {
      const jobs = [];
      for await (const job of cluster.client.list({ queue: name })) jobs.push(job);
      return jobs.length;
    },
    newQueue(options) {
      useSynod({ addresses: cluster.addresses, token: tokens.operator, workerToken: tokens.worker, ...options });
      return open(new Queue(queue.name, { connection }));
    },
    workerToken: () => tokens.worker,
    open,
  });

  testDifferences({
    cluster: () => cluster,
    newQueue() {
      useRole('operator');
      return open(new Queue(queue.name, { connection }));
    },
    open,
    programs,
  });

  test("the reference gives the status of each of BullMQ's options and methods, and refusals are as it says", async () => {
    const membersOf = readDeclarations();
    const backend = queue.getBackend() as unknown as Record<string, (() => unknown) | undefined>;
    const samples: Record<string, unknown> = {
      parent: { id: 'a', queue: 'bull:other' },
    };
    const option = (name: string) => ({ [name]: samples[name] ?? true });
    const sections: [heading: string, types: string[], use: (name: string) => unknown][] = [
      ['Options of jobs', ['JobsOptions'], (name) => queue.add('job', {}, option(name))],
      [
        'Deduplication',
        ['DeduplicationOptions'],
        (name) => queue.add('job', {}, { deduplication: { id: 'a', ...option(name) } }),
      ],
      [
        'Options of queues, workers and events',
        ['QueueOptions', 'WorkerOptions', 'QueueEventsOptions'],
        (name) => work(null, option(name)),
      ],
      [
        'Options of job schedulers',
        ['RepeatOptions'],
        (name) => queue.upsertJobScheduler('a', { every: HOUR_MS, ...option(name) }),
      ],
      ['Methods of the backend', ['IQueueBackend'], (name) => backend[name]?.()],
    ];
    for (const [heading, types, use] of sections) {
      const statuses = documentedStatuses(heading);
      const names = membersOf(types);
      expect(names).not.toEqual([]);
      expect(names.filter((name) => !statuses.has(name))).toEqual([]);
      for (const name of names.filter((candidate) => statuses.get(candidate) === 'refused')) {
        await expect(async () => use(name)).rejects.toMatchObject(REFUSAL);
      }
    }
    const optional = ['closing', 'maximumBlockTimeout'];
    expect(membersOf(['IQueueBackend']).filter((name) => !(name in backend) && !optional.includes(name))).toEqual([]);
  });

  test("the guide's program runs on the package, on Node and Bun, redirected from an ES module or from CommonJS", async () => {
    const { cwd, env } = await programs();
    const guide = readFileSync(join(ROOT, 'docs/using/from-bullmq.md'), 'utf8');
    for (const [, file = '', code = ''] of guide.matchAll(/```js file=(\S+)\n(.*?)```/gs))
      writeFileSync(join(cwd, file), code);
    const run = (runtime = process.execPath, program = 'mail.mjs') =>
      runToEnd(runtime, ['--import', './synod.mjs', program], { cwd, env });
    expect(await run()).toMatchObject({ status: 0, stdout: 'sent to anna\n' });
    expect(await run(installBun())).toMatchObject({ status: 0, stdout: 'sent to anna\n' });
    expect(await run(process.execPath, 'probe.mjs')).toMatchObject({ status: 0, stderr: '' });
    writeFileSync(join(cwd, 'synod.cjs'), "require('@synod/client/bullmq').useSynod();");
    writeFileSync(join(cwd, 'synod.mjs'), "import './synod.cjs';");
    expect(await run()).toMatchObject({ status: 0, stdout: 'sent to anna\n' });
  });
});
