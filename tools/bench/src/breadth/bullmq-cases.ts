import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { Queue } from 'bullmq';
import { range } from '../range.js';
import type { BullMqApplication } from './bullmq-application.js';

export interface PreparedCall {
  /** Makes the measured call. `index` counts the calls from 0. */
  readonly call: (index: number) => Promise<unknown>;
  /** Checks what the calls have changed. It isn't measured. */
  readonly check?: () => Promise<void>;
}

export interface BullMqCase {
  readonly name: string;
  /** How often the call is made. The figure is the mean. */
  readonly calls: number;
  readonly prepare: (application: BullMqApplication) => Promise<PreparedCall>;
}

const HOUR_MS = 3_600_000;
const BULK_JOBS = 1_000;
const LARGE_JOBS = 50;
const SCHEDULERS = 200;
const LARGE_TEXT = randomBytes(50_000).toString('hex');

const delayed = (index: number) => ({ delay: HOUR_MS + ((index * 7_919) % HOUR_MS) });

/** Prepares a call that reads a number. A first call, which isn't measured, loads its script and compiles its code. */
async function reading(expected: number, read: () => Promise<number | undefined>): Promise<PreparedCall> {
  const call = async () => assert.equal(await read(), expected);
  await call();
  return { call };
}

/** Prepares a call that must leave `count` jobs in the queue, all of them waiting. */
function leavingWaiting(queue: Queue, count: number, call: PreparedCall['call']): PreparedCall {
  return {
    call,
    async check() {
      assert.equal(await queue.getWaitingCount(), count);
      assert.equal(await queue.getJobCountByTypes('delayed', 'completed', 'failed'), 0);
    },
  };
}

function upsertScheduler(queue: Queue, index: number): Promise<unknown> {
  return queue.upsertJobScheduler(`scheduler-${index}`, { pattern: `${index % 60} 3 1 1 *` });
}

export const BULLMQ_CASES: readonly BullMqCase[] = [
  {
    name: 'a page of 20 of 1,000 completed jobs',
    calls: 20,
    async prepare(application) {
      const queue = await application.finishedQueue(1_000, 'completed');
      return reading(20, async () => (await queue.getCompleted(0, 19)).length);
    },
  },
  {
    name: 'a page of 20 of 10,000 delayed jobs',
    calls: 5,
    async prepare(application) {
      const queue = await application.queue(10_000, delayed);
      return reading(20, async () => (await queue.getDelayed(0, 19)).length);
    },
  },
  {
    name: 'clean of 1,000 jobs',
    calls: 1,
    async prepare(application) {
      const queue = await application.finishedQueue(BULK_JOBS, 'completed');
      return leavingWaiting(queue, 0, () => queue.clean(0, 0, 'completed'));
    },
  },
  {
    name: 'drain of 1,000 jobs',
    calls: 1,
    async prepare(application) {
      const queue = await application.queue(BULK_JOBS);
      return leavingWaiting(queue, 0, () => queue.drain());
    },
  },
  {
    name: 'obliterate of 1,000 jobs',
    calls: 1,
    async prepare(application) {
      const queue = await application.queue(BULK_JOBS);
      return leavingWaiting(queue, 0, () => queue.obliterate());
    },
  },
  {
    name: 'retryJobs of 1,000 jobs',
    calls: 1,
    async prepare(application) {
      const queue = await application.finishedQueue(BULK_JOBS, 'failed');
      return leavingWaiting(queue, BULK_JOBS, () => queue.retryJobs());
    },
  },
  {
    name: 'promoteJobs of 1,000 jobs',
    calls: 1,
    async prepare(application) {
      const queue = await application.queue(BULK_JOBS, delayed);
      return leavingWaiting(queue, BULK_JOBS, () => queue.promoteJobs());
    },
  },
  {
    name: 'getJobCounts with 300 open flows',
    calls: 10,
    async prepare(application) {
      const { queue } = await application.openFlows(300, 2);
      return reading(300, async () => (await queue.getJobCounts())['waiting-children']);
    },
  },
  {
    name: 'getDependenciesCount of 1,000 children',
    calls: 5,
    async prepare(application) {
      const { parents } = await application.openFlows(1, 1_000);
      return reading(1_000, async () => (await parents[0]?.getDependenciesCount())?.unprocessed);
    },
  },
  {
    name: 'upsertJobScheduler',
    calls: SCHEDULERS,
    async prepare(application) {
      const queue = await application.queue();
      return {
        call: (index) => upsertScheduler(queue, index),
        check: async () => assert.equal(await queue.getJobSchedulersCount(), SCHEDULERS),
      };
    },
  },
  {
    name: 'getJobSchedulersCount of 200',
    calls: 20,
    async prepare(application) {
      const queue = await application.queue();
      await Promise.all(range(SCHEDULERS).map((index) => upsertScheduler(queue, index)));
      return reading(SCHEDULERS, () => queue.getJobSchedulersCount());
    },
  },
  {
    name: 'add with a payload of 100 kB',
    calls: LARGE_JOBS,
    async prepare(application) {
      const queue = await application.queue();
      return leavingWaiting(queue, LARGE_JOBS, (index) => queue.add('large', { index, text: LARGE_TEXT }));
    },
  },
  {
    name: 'running 50 jobs with results of 100 kB',
    calls: 1,
    async prepare(application) {
      const queue = await application.queue(LARGE_JOBS);
      return {
        call: () => application.work(queue, LARGE_JOBS, 'completed', ({ id }) => Promise.resolve(`${id}${LARGE_TEXT}`)),
        async check() {
          const [job] = await queue.getCompleted(0, 0);
          assert.equal(job?.returnvalue, `${job?.id}${LARGE_TEXT}`);
        },
      };
    },
  },
];
