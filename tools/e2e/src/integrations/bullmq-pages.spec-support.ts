import { findServer, RealServer, redisKind } from '@synod/conformance';
import { createRedisBackend, Queue, Worker } from 'bullmq';
import type { JobType } from 'bullmq';
import { until } from '../index.js';
import type { Suite } from './bullmq-differences.spec-support.js';

const HOUR_MS = 3_600_000;
const JOBS = 12;
const TYPES: readonly JobType[] = ['completed', 'failed', 'delayed', 'prioritized', 'waiting'];
/** bull-board reads its pages with ranges like the first three. */
const RANGES = [
  [0, 4],
  [5, 9],
  [10, 14],
  [0, -1],
  [3, -3],
  [-4, -2],
  [6, 2],
] as const;
const describeWithRedis = 'path' in findServer('redis-server') ? describe : describe.skip;

/** Declares the test that compares pages of jobs with those of Redis. */
export function testPages(suite: Pick<Suite, 'newQueue' | 'open'>): void {
  describeWithRedis('pages of jobs', () => {
    let server: RealServer;
    beforeAll(async () => (server = await RealServer.start(redisKind())));
    afterAll(() => server.dispose());

    /** Gives a queue jobs of each type, whose order is not that in which they were added. */
    async function fill(queue: Queue, worker: Worker, timestamp: number): Promise<void> {
      const add = (type: string, optionsOf: (group: number) => object) =>
        queue.addBulk(
          Array.from({ length: JOBS }, (_, at) => ({ name: `${type}-${at}`, data: {}, opts: optionsOf(3 - (at % 3)) })),
        );
      await add('finished', (priority) => ({ priority }));
      for (let finished = 0; finished < JOBS; finished += 1) {
        const job = await until('the next job', () => worker.getNextJob('token'));
        if (finished % 2 === 0) await job.moveToCompleted('done', 'token', false);
        else await job.moveToFailed(new Error('broken'), 'token', false);
        // Jobs that finish in the same millisecond are sorted by id, and the two sides have different ids.
        const endedAtMs = Date.now();
        await until('the next millisecond', () => Date.now() > endedAtMs + 1 || undefined);
      }
      await worker.close();
      await add('delayed', (hours) => ({ delay: hours * HOUR_MS, timestamp }));
      await add('prioritized', (priority) => ({ priority }));
      await add('waiting', () => ({}));
    }

    async function pagesOf(queue: Queue): Promise<Record<string, string[]>> {
      const pages: Record<string, string[]> = {};
      for (const type of TYPES) {
        for (const ascending of [true, false]) {
          for (const [start, end] of RANGES) {
            const jobs = await queue.getJobs([type], start, end, ascending);
            pages[`${type} from ${start} to ${end}, ascending: ${ascending}`] = jobs.map(({ name }) => name);
          }
        }
      }
      return pages;
    }

    test('each type of job comes in the order of Redis, across pages and in both directions', async () => {
      const synod = suite.newQueue();
      const onRedis = { connection: { host: '127.0.0.1', port: server.port } };
      const redis = suite.open(new Queue(synod.name, onRedis, createRedisBackend));
      const timestamp = Date.now();
      await Promise.all([
        fill(synod, suite.open(new Worker(synod.name, null, { connection: {} })), timestamp),
        fill(redis, suite.open(new Worker(synod.name, null, onRedis, createRedisBackend)), timestamp),
      ]);
      const expected = await pagesOf(redis);
      expect(expected['delayed from 0 to 4, ascending: true']).toEqual([2, 5, 8, 11, 1].map((at) => `delayed-${at}`));
      expect(await pagesOf(synod)).toEqual(expected);
    });
  });
}
