import { Channel } from '@grpc/grpc-js';
import { FlowProducer, Worker } from 'bullmq';
import type { JobsOptions, Queue } from 'bullmq';
import { untilPasses } from '../index.js';

/** What the tests share with the rest of their suite. */
export interface Suite {
  readonly queue: () => Queue;
  readonly open: <Closable extends { close(): Promise<void> }>(closable: Closable) => Closable;
}

const connection = {};
/** Reading over 100 children takes four requests. On a slow machine, the client may repeat the largest one. */
const FEW_REQUESTS = 10;

/** Returns a call's result, and the names of the requests that it has made. */
async function withRequests<Result>(call: () => Promise<Result>): Promise<[Result, string[]]> {
  const calls = jest.spyOn(Channel.prototype, 'createCall');
  try {
    const result = await call();
    return [result, calls.mock.calls.map(([path]) => path.replace(/^.*\/|Strict$/g, ''))];
  } finally {
    calls.mockRestore();
  }
}

/** Declares the tests that the cluster counts flows and schedulers, so that their number adds no requests. */
export function testCounts({ queue, open }: Suite): void {
  const child = (name: string, opts: JobsOptions = {}) => ({ name, queueName: `${queue().name}-children`, opts });
  const flow = (name: string, children: ReturnType<typeof child>[]) => ({ name, queueName: queue().name, children });

  test('one request counts the parents that wait for children, and a page fetches only its own parents', async () => {
    const flows = Array.from({ length: 520 }, (_, index) => flow(`parent-${index}`, [child('child')]));
    await open(new FlowProducer({ connection })).addBulk(flows);

    const [count, counting] = await withRequests(() => queue().getWaitingChildrenCount());
    expect(count).toBe(520);
    expect(counting.sort()).toEqual(['CountWaitingSteps', 'GetQueue']);

    const [page, listing] = await withRequests(() => queue().getWaitingChildren(510, 511));
    expect(page.map(({ name }) => name)).toEqual(['parent-510', 'parent-511']);
    expect(listing).toEqual(['ListWaitingSteps', 'GetJob', 'GetJob']);
  });

  test("a parent's children are counted by kind without fetching any of them", async () => {
    const { job } = await open(new FlowProducer({ connection })).add(
      flow('parent', [
        ...Array.from({ length: 110 }, () => child('succeeds')),
        child('fails', { ignoreDependencyOnFailure: true }),
        child('fails', { removeDependencyOnFailure: true }),
        child('fails'),
      ]),
    );
    const processor = async ({ name }: { name: string }) => (name === 'fails' ? Promise.reject(new Error('no')) : 1);
    const worker = open(new Worker(child('').queueName, processor, { connection, concurrency: 20 }));
    const expected = { processed: 110, ignored: 1, failed: 0, unprocessed: 1 };
    await untilPasses('the children', async () => expect(await job.getDependenciesCount()).toEqual(expected));
    await worker.close();

    const [, counting] = await withRequests(() => job.getDependenciesCount());
    expect(counting).toEqual(['ListJobs', 'GetJob', 'GetStepNeeds']);
    const [values, reading] = await withRequests(() => job.getChildrenValues());
    expect(Object.values(values)).toEqual(Array(110).fill(1));
    expect(reading.length).toBeLessThan(FEW_REQUESTS);
    expect(await queue().getWaitingChildrenCount()).toBe(1);
  });

  test('getFlow lists the children of a wide flow, whether or not they have ids of their own', async () => {
    const producer = open(new FlowProducer({ connection }));
    const children = Array.from({ length: 120 }, (_, index) =>
      child(`${index}`, index % 2 ? { jobId: `c${index}` } : {}),
    );
    const { job } = await producer.add(flow('parent', children));

    const options = { id: job.id ?? '', queueName: queue().name, maxChildren: 1_000 };
    const [tree, requests] = await withRequests(() => producer.getFlow(options));

    expect(tree.children?.map((node) => node.job.name)).toEqual(children.map(({ name }) => name));
    expect(requests.length).toBeLessThan(FEW_REQUESTS);
  });

  test('the cluster counts the jobs that are due before a time, and the jobs of very many priorities', async () => {
    const timestamp = Date.now();
    const dueMs = timestamp + 3_600_000;
    const delayed = [-1, 0, 0, 1].map((laterMs) => ({ timestamp, delay: 3_600_000 + laterMs }));
    const prioritized = Array.from({ length: 150 }, (_, index) => ({ priority: index % 120 }));
    await queue().addBulk([...delayed, ...prioritized].map((opts) => ({ name: 'job', data: {}, opts })));

    const [due, requests] = await withRequests(() => queue().getDelayedCount(dueMs));
    expect([due, requests.sort()]).toEqual([1, ['CountQueuedJobs', 'GetQueue']]);
    expect([await queue().getDelayedCount(dueMs + 1), await queue().getDelayedCount(-1)]).toEqual([3, 0]);
    expect(await withRequests(() => queue().getCountsPerPriority([0, 1, 119, 120, 2 ** 32 + 1]))).toEqual([
      { 0: 2, 1: 2, 119: 1, 120: 0, [2 ** 32 + 1]: 0 },
      ['GetQueue', 'CountQueuedJobs'],
    ]);
  });

  test('an upsert makes two requests, or one if it changes nothing, and one request counts the schedulers of a queue', async () => {
    const upsert = async (id: string, repeat = {}, data = 1) =>
      (await withRequests(() => queue().upsertJobScheduler(id, { pattern: '0 3 29 2 *', ...repeat }, { data })))[1];
    await upsert('first');
    expect(await upsert('first')).toEqual(['GetSchedule']);
    expect(await upsert('first', {}, 2)).toEqual(['GetSchedule', 'SetSchedule']);
    for (const repeat of [{ limit: 3 }, {}, { endDate: Date.UTC(2100, 0) }, {}]) {
      expect(await upsert('second', repeat)).toEqual(['GetSchedule', 'SetSchedule']);
      expect(await upsert('second', repeat)).toEqual(['GetSchedule']);
    }
    expect(await withRequests(() => queue().getJobSchedulersCount())).toEqual([2, ['ListSchedules']]);
  });

  test('concurrent upserts of a new scheduler leave one due job', async () => {
    await Promise.all([1, 2, 3, 4].map((data) => queue().upsertJobScheduler('often', { every: 3_600_000 }, { data })));
    const scheduler = await queue().getJobScheduler('often');
    expect(await queue().getWaiting()).toMatchObject([{ data: scheduler?.template?.data as unknown }]);
  });
}
