import type { IQueueBackend } from 'bullmq';
import type { Job, JobFilter } from '../../index.js';
import { findNotedChild } from '../flows/noted-children.js';
import { waitingParents } from '../flows/parents.js';
import { mapInParallel, rangeOf, take } from '../lists.js';
import { handlerOf } from '../names.js';
import type { Scope } from '../scope.js';
import { readId } from './find.js';
import { stateOf } from './json.js';
import { findJson, readJson } from './read.js';

const PAGE_SIZE = 1_000;
/** The largest offset that a request can hold. No queue has that many jobs. */
const MAX_OFFSET = 2 ** 32 - 1;

const COMPLETED = ['succeeded'] as const;
// The cluster's index of failed jobs includes expired ones. A list skips to a page quickly only if it includes them too.
const FAILED = ['failed', 'expired'] as const;

/** The cluster's states for each of BullMQ's finished states. */
export const FINISHED_STATES: Readonly<Record<string, JobFilter['states']>> = { completed: COMPLETED, failed: FAILED };

/** How the cluster lists each of BullMQ's states that it can sort. The order is BullMQ's ascending one. */
const SORTED_LISTS: Readonly<Record<string, JobFilter>> = {
  waiting: { sort: 'priority', prioritized: false },
  prioritized: { sort: 'priority', prioritized: true },
  delayed: { sort: 'due' },
  completed: { sort: 'finished', reverse: true, kept: true, states: COMPLETED },
  failed: { sort: 'finished', reverse: true, kept: true, states: FAILED },
};

export function stateOfType(type: string): string {
  return type === 'wait' ? 'waiting' : type;
}

function inDirection(list: JobFilter, ascending: boolean): JobFilter {
  return ascending ? list : { ...list, reverse: !list.reverse };
}

/** Iterates over the jobs in one of BullMQ's states, in BullMQ's ascending order or its reverse. */
export async function* jobsIn(
  scope: Scope,
  type: string,
  ascending = true,
  pageSize = PAGE_SIZE,
  view?: JobFilter['view'],
): AsyncGenerator<Job> {
  const { client, queue } = scope;
  const state = stateOfType(type);
  if (state === 'waiting-children') yield* await waitingParents(scope, ascending);
  const sorted = SORTED_LISTS[state];
  if (!sorted && state !== 'active') return;
  const list: JobFilter = sorted
    ? inDirection(sorted, ascending)
    : { states: ['assigned', 'running'], childJobs: true, oldestFirst: ascending };
  for await (const job of client.list({ ...list, queue, handler: handlerOf(queue), pageSize, ...(view && { view }) })) {
    if (stateOf(job) === state) yield job;
  }
}

/** Like {@link jobsIn}, but without payloads, results and earlier attempts, so that 1,000 jobs of any size fit a page. */
export function summariesIn(scope: Scope, type: string): AsyncGenerator<Job> {
  return jobsIn(scope, type, true, PAGE_SIZE, 'summary');
}

/** Returns `count` jobs of a state from the position `offset` on. */
async function sliceOf(scope: Scope, state: string, ascending: boolean, offset: number, count: number): Promise<Job[]> {
  const { client, queue } = scope;
  if (count <= 0 || offset > MAX_OFFSET) return [];
  if (state === 'waiting-children') return waitingParents(scope, ascending, offset, count);
  const sorted = SORTED_LISTS[state];
  if (!sorted) {
    const jobs = await take(jobsIn(scope, state, ascending, Math.min(offset + count, PAGE_SIZE)), offset + count);
    return jobs.slice(offset);
  }
  // Jobs that weren't added through BullMQ have positions too, just as the counts include them.
  const listed = client.list({
    ...inDirection(sorted, ascending),
    queue,
    offset,
    pageSize: Math.min(count, PAGE_SIZE),
  });
  const jobs = await take(listed, count);
  return jobs.filter((job) => job.spec.handler?.handler === handlerOf(queue) && stateOf(job) === state);
}

/** Returns a range of a state's jobs. `end` is inclusive, and negative positions count from the end. */
async function jobsInRange(scope: Scope, state: string, ascending: boolean, start: number, end: number) {
  const count = end - start + 1;
  if (start >= 0 && end >= 0) return sliceOf(scope, state, ascending, start, count);
  if (start < 0 && end < 0) return (await sliceOf(scope, state, !ascending, -end - 1, count)).reverse();
  if (start >= 0) return rangeOf(await sliceOf(scope, state, ascending, start, Infinity), 0, end);
  return rangeOf(await sliceOf(scope, state, ascending, 0, Infinity), start, end);
}

export function listMethods(scope: Scope, qualifiedName: string) {
  /** BullMQ asks for each job of a range in the same turn of the event loop. These records spare it the requests. */
  const justListed = new Map<string, Job>();

  async function readRange(type: string, start: number, end: number, ascending: boolean) {
    const jobs = await jobsInRange(scope, stateOfType(type), ascending, start, end);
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
      if (listed) return readJson(scope, listed);
      return findJson(scope, id, await findNotedChild(scope, `${qualifiedName}:${id}`));
    },
  } satisfies Partial<IQueueBackend>;
}
