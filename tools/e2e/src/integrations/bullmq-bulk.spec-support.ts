import { Channel } from '@grpc/grpc-js';
import { SynodClient } from '@synod/client';
import { FlowProducer, Worker } from 'bullmq';
import type { JobsOptions, Queue } from 'bullmq';

/** What the tests share with the rest of their suite. */
export interface Suite {
  /** Returns the test's queue, with an operator's token. A suffix makes it another queue. */
  readonly newQueue: (suffix?: string) => Queue;
  readonly client: () => SynodClient;
}

const HOUR_MS = 3_600_000;
const JOBS = 200;
/**
 * More than any of these calls needs for one batch of jobs, and far fewer than one for each job. The exact number
 * depends on the machine, because the client resends a request whose answer is slow.
 */
const FEW_REQUESTS = 25;

/** Declares the tests of the calls that add, change or remove many jobs. */
export function testBulkCalls(suite: Suite): void {
  let queue: Queue;

  async function fill(optionsOf: (index: number) => JobsOptions = () => ({}), count = JOBS): Promise<string[]> {
    const jobs = Array.from({ length: count }, (_, index) => ({
      name: 'job',
      data: { index },
      opts: optionsOf(index),
    }));
    return (await queue.addBulk(jobs)).map(({ id = '' }) => id);
  }

  async function finishAll(outcome: 'completed' | 'failed'): Promise<void> {
    const processor = () => (outcome === 'failed' ? Promise.reject(new Error('broken')) : Promise.resolve());
    const worker = new Worker(queue.name, processor, { connection: {}, concurrency: 50 });
    let left = JOBS;
    await new Promise<void>((resolve) => {
      worker.on(outcome, () => {
        left -= 1;
        if (left === 0) resolve();
      });
    });
    await worker.close();
  }

  /** Submissions are counted in the client, because many of them may travel on one gRPC stream. */
  async function requestsOf(action: () => Promise<unknown>): Promise<number> {
    const calls = jest.spyOn(Channel.prototype, 'createCall');
    const singles = jest.spyOn(SynodClient.prototype, 'submit');
    const batches = jest.spyOn(SynodClient.prototype, 'submitBatch');
    try {
      await action();
      const others = calls.mock.calls.filter(([path]) => !path.includes('/Submit'));
      expect(others).not.toEqual([]);
      const sentBatches = batches.mock.calls.filter(([specs]) => specs.length > 0);
      return others.length + singles.mock.calls.length + sentBatches.length;
    } finally {
      for (const spy of [calls, singles, batches]) spy.mockRestore();
    }
  }

  const withTtl = (index: number) => ({ deduplication: { id: `id-${index}`, ttl: HOUR_MS } });

  describe('calls for many jobs', () => {
    beforeEach(async () => {
      queue = suite.newQueue();
      await queue.waitUntilReady();
    });

    test('drain takes a few requests for each 1,000 jobs', async () => {
      await fill(undefined, 2_000 + JOBS);
      expect(await requestsOf(() => queue.drain())).toBeLessThan(2 * FEW_REQUESTS);
      expect(await queue.count()).toBe(0);
    });

    test.each(['completed', 'failed'] as const)('clean removes %s jobs with a few requests', async (state) => {
      const ids = await fill((index) => ({ jobId: `own-${index}` }));
      await finishAll(state);
      expect(await requestsOf(async () => expect(await queue.clean(0, 0, state)).toEqual(ids))).toBeLessThan(
        FEW_REQUESTS,
      );
      expect(await queue.getJobCountByTypes(state)).toBe(0);
    });

    test.each(['completed', 'failed'] as const)('retryJobs retries %s jobs with a few requests', async (state) => {
      await fill();
      await finishAll(state);
      expect(await requestsOf(() => queue.retryJobs({ state }))).toBeLessThan(FEW_REQUESTS);
      expect(await queue.getJobCounts()).toMatchObject({ waiting: JOBS, [state]: 0 });
    });

    test('promoteJobs takes a few requests', async () => {
      await fill(() => ({ delay: HOUR_MS }));
      expect(await requestsOf(() => queue.promoteJobs())).toBeLessThan(FEW_REQUESTS);
      expect(await queue.getJobCounts()).toMatchObject({ waiting: JOBS, delayed: 0 });
    });

    test('obliterate takes a few requests', async () => {
      await fill(withTtl);
      await finishAll('completed');
      await fill();
      expect(await requestsOf(() => queue.obliterate())).toBeLessThan(2 * FEW_REQUESTS);
      expect(await queue.getJobCounts()).toMatchObject({ waiting: 0, completed: 0 });
    });

    test.each([
      ['a waiting child', 'leaf'],
      ['a child that waits for its own children', 'middle'],
    ])("obliterate refuses a queue with %s of another queue's flow, and changes nothing", async (_name, place) => {
      const rootQueue = suite.newQueue('-root');
      const otherQueue = suite.newQueue('-other');
      const [middle, leaf] = place === 'middle' ? [queue, otherQueue] : [otherQueue, queue];
      const flows = new FlowProducer({ connection: {} });
      const children = [{ name: 'middle', queueName: middle.name, children: [{ name: 'leaf', queueName: leaf.name }] }];
      await flows.add({ name: 'root', queueName: rootQueue.name, children });
      await flows.close();
      await fill(undefined, 1);

      await expect(queue.obliterate({ force: true })).rejects.toMatchObject({ code: 'SYNOD_UNSUPPORTED' });
      expect(await queue.getJobCountByTypes('waiting', 'waiting-children')).toBe(2);
      await rootQueue.obliterate();
      await queue.obliterate();
      expect(await queue.getJobCountByTypes('waiting', 'waiting-children')).toBe(0);
    });

    test('drain ends the ttls of all its jobs with a few requests', async () => {
      await fill(withTtl);
      expect(await requestsOf(() => queue.drain())).toBeLessThan(FEW_REQUESTS);
      await fill(withTtl);
      expect(await queue.count()).toBe(JOBS);
    });

    test.each<[string, (index: number) => JobsOptions]>([
      ['an id alone', (index) => ({ deduplication: { id: `id-${index}` } })],
      ['replace', (index) => ({ delay: HOUR_MS, deduplication: { id: `id-${index}`, replace: true } })],
    ])('addBulk takes a few requests for new deduplication ids with %s', async (_name, optionsOf) => {
      expect(await requestsOf(() => fill(optionsOf))).toBeLessThan(FEW_REQUESTS);
      expect(await queue.count()).toBe(JOBS);
    });

    test('addBulk reads nothing for each new id with a ttl, and drops the jobs whose ids are taken', async () => {
      await queue.obliterate();
      const throttling = await queue.add('job', {}, withTtl(7));
      const unfinished = await queue.add('job', {}, { deduplication: { id: 'id-150' } });
      let ids: string[] = [];
      const requests = await requestsOf(async () => {
        ids = await fill((index) => withTtl(index % JOBS), JOBS + 1);
      });
      expect([ids[7], ids[150], ids[JOBS]]).toEqual([throttling.id, unfinished.id, ids[0]]);
      expect(requests).toBeLessThan(2 * JOBS);
      expect((await queue.add('job', {}, withTtl(100))).id).toBe(ids[100]);
      expect(await queue.count()).toBe(JOBS);
    });

    test('the last call wins among overlapping adds and bulks that replace the same jobs', async () => {
      const jobOf = (id: string, data: string) => ({
        name: id,
        data,
        opts: { delay: HOUR_MS, deduplication: { id, replace: true } },
      });
      const bulkOf = (data: string) => ['a', 'b', 'c'].map((id) => jobOf(id, data));
      const last = jobOf('c', 'third');
      await Promise.all([
        queue.addBulk(bulkOf('first')),
        queue.addBulk(bulkOf('second')),
        queue.add(last.name, last.data, last.opts),
      ]);
      const dataByName = Object.fromEntries((await queue.getDelayed()).map(({ name, data }) => [name, data]));
      expect(dataByName).toEqual({ a: 'second', b: 'second', c: 'third' });
    });

    test('clean returns ids of each kind, and reads a payload only for an id that is too long for a key', async () => {
      const kinds: JobsOptions[] = [
        { jobId: 'own' },
        { deduplication: { id: 'alone' } },
        { jobId: 'both', deduplication: { id: 'both' } },
        { jobId: 'long'.repeat(50) },
      ];
      const ids = await fill((index) => kinds[index] ?? {}, kinds.length);
      const get = jest.spyOn(SynodClient.prototype, 'get');
      const list = jest.spyOn(SynodClient.prototype, 'list');
      try {
        expect(await queue.clean(0, 0, 'wait')).toEqual(ids);
        expect(list.mock.calls.map(([filter]) => filter?.view)).toEqual(['summary']);
        expect(get).toHaveBeenCalledTimes(1);
      } finally {
        for (const spy of [get, list]) spy.mockRestore();
      }
    });

    test('a bulk action of the cluster skips the jobs whose revisions have changed', async () => {
      const client = suite.client();
      const jobIds = await fill(() => ({ delay: HOUR_MS }), 2);
      const [staleId, currentId] = jobIds;
      const expected = { jobIds: [currentId], skipped: [{ jobId: staleId, reason: 'it has changed meanwhile' }] };
      async function selection() {
        const revisions = await Promise.all(jobIds.map(async (jobId) => (await client.get(jobId)).revision));
        return { jobIds, ifRevisions: revisions.map((revision, index) => (index === 0 ? revision + 1 : revision)) };
      }
      expect(await client.bulk.change({ ...(await selection()), delayMs: 0 })).toMatchObject(expected);
      expect(await client.bulk.cancel(await selection())).toMatchObject(expected);
      await expect(client.bulk.cancel({ jobIds, ifRevisions: [1] })).rejects.toMatchObject({ code: 'invalidArgument' });
    });
  });
}
