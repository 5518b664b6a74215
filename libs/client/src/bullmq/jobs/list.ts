import type { IQueueBackend } from 'bullmq';
import type { Job, JobState } from '../../index.js';
import { waitingParents } from '../flows/parents.js';
import { chunksOf, collect, mapInParallel, rangeOf } from '../lists.js';
import { handlerOf } from '../names.js';
import { readQueue, type Scope } from '../scope.js';
import { readId } from './find.js';
import { stateOf } from './json.js';
import { findJson, readJson } from './read.js';
import { negated } from './spec.js';

const PAGE_SIZE = 1_000;

const SYNOD_STATES: Readonly<Record<string, readonly JobState[]>> = {
  waiting: ['ready'],
  prioritized: ['ready'],
  delayed: ['waiting'],
  active: ['assigned', 'running'],
  completed: ['succeeded'],
  failed: ['failed'],
};

export function stateOfType(type: string): string {
  return type === 'wait' ? 'waiting' : type;
}

/** Iterates over the jobs in one of BullMQ's states, in the order in which they were added or its reverse. */
export async function* jobsIn(
  scope: Scope,
  type: string,
  oldestFirst = true,
  pageSize = PAGE_SIZE,
): AsyncGenerator<Job> {
  const { client, queue } = scope;
  const state = stateOfType(type);
  if (state === 'waiting-children') yield* await waitingParents(scope, oldestFirst);
  const states = SYNOD_STATES[state];
  if (!states) return;
  if (states.includes('ready')) {
    // A list can't filter by priority. Most queues have only one kind of job, and asking for the other must not read them all.
    const { ready = 0, readyWithPriority = 0 } = (await readQueue(scope)) ?? {};
    if (readyWithPriority === (state === 'waiting' ? ready : 0)) return;
  }
  for await (const job of client.list({
    queue,
    handler: handlerOf(queue),
    childJobs: true,
    states,
    oldestFirst,
    pageSize,
  })) {
    if (stateOf(job) === state) yield job;
  }
}

async function firstJobs(scope: Scope, type: string, ascending: boolean, count: number): Promise<Job[]> {
  const jobs: Job[] = [];
  for await (const job of jobsIn(scope, type, ascending, Math.min(count, PAGE_SIZE))) {
    if (jobs.push(job) >= count) break;
  }
  return jobs;
}

/** Returns at least the first `count` jobs of a state, in BullMQ's order. */
async function sortedJobs(scope: Scope, type: string, ascending: boolean, count: number): Promise<Job[]> {
  const sorted = (jobs: Job[], rank: (job: Job) => number) =>
    jobs.sort((left, right) => (rank(left) - rank(right)) * (ascending ? 1 : -1));
  switch (type) {
    case 'delayed':
      return sorted(await collect(jobsIn(scope, type, ascending)), (job) => job.waitsUntilMs ?? 0);
    case 'prioritized':
      return sorted(await collect(jobsIn(scope, type, ascending)), (job) => negated(job.spec.priority));
    case 'completed':
    case 'failed': {
      // The history is too long to read for each request. Sorting whole pages keeps consecutive ranges consistent.
      const jobs = await firstJobs(scope, type, ascending, Math.ceil(count / PAGE_SIZE) * PAGE_SIZE);
      return [...chunksOf(jobs, PAGE_SIZE)].flatMap((page) => sorted(page, (job) => job.finishedAtMs ?? 0));
    }
    default:
      return firstJobs(scope, type, ascending, count);
  }
}

export function listMethods(scope: Scope) {
  /** BullMQ asks for each job of a range in the same turn of the event loop. These records spare it the requests. */
  const justListed = new Map<string, Job>();

  async function readRange(type: string, start: number, end: number, ascending: boolean) {
    const count = start < 0 || end < 0 ? Infinity : end + 1;
    const jobs =
      type === 'waiting-children' && count < Infinity
        ? await waitingParents(scope, ascending, start, count - start)
        : rangeOf(await sortedJobs(scope, type, ascending, count), start, end);
    // BullMQ reverses the ascending ranges of the states that are lists in Redis.
    if (ascending && ['waiting', 'active'].includes(stateOfType(type))) jobs.reverse();
    return mapInParallel(jobs, async (job) => ({ id: await readId(scope, job), job }));
  }

  return {
    async getRanges(types, start = 0, end = -1, ascending = false) {
      const ranges = await Promise.all(types.map((type) => readRange(type, Number(start), Number(end), ascending)));
      for (const { id, job } of ranges.flat()) justListed.set(id, job);
      setImmediate(() => justListed.clear());
      return ranges.map((range) => range.map(({ id }) => id) as [string]);
    },

    async getJobData(id) {
      const listed = justListed.get(id);
      justListed.delete(id);
      return listed ? readJson(scope, listed) : findJson(scope, id);
    },
  } satisfies Partial<IQueueBackend>;
}
