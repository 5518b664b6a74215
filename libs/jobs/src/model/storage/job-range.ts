import { isOlder } from './ordered-jobs.js';
import type { JobOrder } from './ordered-jobs.js';
import type { JobHandle, JobHandles } from './job-handles.js';
import { keyOfId } from './job-list.js';
import type { JobList } from './job-list.js';
import type { JobRange } from '../records/jobs/sweep.js';

interface JobSlice {
  readonly taken: readonly JobHandle[];
  /** Undefined if the slice reached the end of the range. */
  readonly remaining: JobRange | undefined;
}

export function isInRange(job: JobOrder, { first, last }: JobRange): boolean {
  return !isOlder(job, first) && !isOlder(last, job);
}

/** Returns the range of a list that is sorted by id, or undefined if the list is empty. */
export function rangeOf(jobs: JobList, handles: JobHandles): JobRange | undefined {
  const first = jobs.first();
  const last = jobs.last();
  if (first === undefined || last === undefined) return undefined;
  return { first: handles.orderOf(first), last: handles.orderOf(last) };
}

/** Returns the smallest range that contains both ranges. */
export function joinRanges(left: JobRange | undefined, right: JobRange | undefined): JobRange | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return {
    first: isOlder(left.first, right.first) ? left.first : right.first,
    last: isOlder(left.last, right.last) ? right.last : left.last,
  };
}

/**
 * Visits the oldest `limit` jobs in a range of a list that is sorted by id. `visit` may change the list, and returns
 * false to end the slice early. Returns the rest of the range, or undefined if no job is left in it.
 */
export function visitSlice(
  jobs: JobList,
  handles: JobHandles,
  range: JobRange,
  limit: number,
  visit: (handle: JobHandle) => boolean,
): JobRange | undefined {
  const { taken, remaining } = sliceOf(jobs, handles, range, limit);
  let continues = true;
  for (const handle of taken) {
    if (!continues) return { first: handles.orderOf(handle), last: range.last };
    continues = visit(handle);
  }
  return remaining;
}

function sliceOf(jobs: JobList, handles: JobHandles, { first, last }: JobRange, limit: number): JobSlice {
  const taken: JobHandle[] = [];
  for (const handle of jobs.ascending(keyOfId(first))) {
    const job = handles.orderOf(handle);
    if (isOlder(last, job)) break;
    if (taken.length === limit) return { taken, remaining: { first: job, last } };
    taken.push(handle);
  }
  return { taken, remaining: undefined };
}

export function countInRange(jobs: JobList, { first, last }: JobRange): number {
  const end = { slot: last.slot, index: last.index + 1 };
  return jobs.countBefore(keyOfId(end)) - jobs.countBefore(keyOfId(first));
}
