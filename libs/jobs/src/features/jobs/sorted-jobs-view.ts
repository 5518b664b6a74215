import type { JobsState } from '../../model/jobs-state.js';
import { mintJobId, parseJobId } from '../../model/records/jobs/job-id.js';
import type { RankedJob } from '../../model/records/jobs/job-sort.js';
import type { KeptOutcome } from '../../model/records/jobs/keep.js';
import type { JobList, SortKey } from '../../model/storage/job-list.js';
import { QueueOrders } from '../../model/tables/queues/queue-orders.js';
import { jobsWaitingForSlot } from '../../services/placement/slot-waits.js';

/** Names one of a queue's sorted indexes. The index of finished jobs has only those that `KeptJobsView` counts. */
export type SortedIndex = { readonly queue: string } & (
  | { readonly sort: 'finished'; readonly outcome: KeptOutcome }
  | { readonly sort: 'due' }
  | { readonly sort: 'priority'; readonly prioritized?: boolean | undefined }
);

/** Selects `limit` jobs of a sorted list. They follow the job `after`, if any, and then `skip` more jobs. */
export interface SortedRange {
  readonly descending: boolean;
  readonly after: RankedJob | undefined;
  readonly skip: number;
  readonly limit: number;
}

/** The ranks from `lowest` up to but not including `end`. */
export type RankRange = readonly [lowest: number, end: number];

/** Finds the jobs at any position of a queue's orders, without reading their records. */
export interface SortedJobsView {
  /** Builds the index further, by at most `maxJobs` jobs. Returns true if it is complete. */
  build(index: SortedIndex, maxJobs: number): boolean;
  /** The index must be complete. As users see them, the ready jobs include the prefetched ones that wait for a slot. */
  read(index: SortedIndex, range: SortedRange): RankedJob[];
  /** Counts the jobs in each range of ranks, whatever `prioritized` says. The index must be complete. */
  count(index: SortedIndex, ranges: readonly RankRange[]): number[];
}

/** Positions in a list, from `start` up to but not including `end`. */
type Span = readonly [start: number, end: number];

export function sortedJobsView(current: () => JobsState): SortedJobsView {
  return {
    build: ({ queue, sort }, maxJobs) => sort === 'finished' || buildOrders(current(), queue, maxJobs),
    read(index, range) {
      const state = current();
      const { groupId } = state.options;
      const keys = withList(state, index, (list) => readSpans(list, spansOf(list, index), range)) ?? [];
      return keys.map((key) => ({
        rank: key.rank,
        jobId: mintJobId(groupId, key.slot, key.index),
      }));
    },
    count: (index, ranges) =>
      withList(current(), index, (list) =>
        ranges.map(([lowest, end]) => countBelow(list, end) - countBelow(list, lowest)),
      ) ?? ranges.map(() => 0),
  };
}

function buildOrders({ jobs, queues }: JobsState, queue: string, maxJobs: number): boolean {
  const entry = queues.find(queue);
  if (entry === undefined) return true;
  const { store } = jobs;
  const orders = (entry.orders ??= new QueueOrders(store.handles, jobs.orderRanks));
  if (orders.backfill === 'complete') return true;
  const scan = jobs.index.scanQueue(queue, orders.backfill.after, maxJobs);
  for (const handle of scan.handles) {
    const job = store.fieldsOf(handle);
    const terms = 'terms' in job ? job.terms : job.spec;
    if (terms.queue !== queue) continue;
    if (job.state === 'waiting') orders.addWaiting(handle, job.waitsUntilMs);
    if (job.state === 'ready') orders.addReady(handle, terms.priority);
  }
  orders.backfill = scan.last === undefined ? 'complete' : { after: scan.last };
  return scan.last === undefined;
}

/** Calls `read` with the index's list, if the queue has one. */
function withList<Result>(state: JobsState, index: SortedIndex, read: (list: JobList) => Result): Result | undefined {
  if (index.sort === 'finished') {
    const list = state.keptJobs.byFinish(index.queue, index.outcome);
    return list && read(list);
  }
  const orders = state.queues.find(index.queue)?.orders;
  if (orders === undefined) return undefined;
  if (index.sort === 'due') return read(orders.due);

  // A prefetched job stops waiting for a slot without any change of its own, so it joins the order only for this read.
  const prefetched = [...state.workers.prefetched.workers()]
    .flatMap((worker) => jobsWaitingForSlot(state, worker))
    .filter(({ terms }) => terms.queue === index.queue);
  for (const { handle, terms } of prefetched) orders.addReady(handle, terms.priority);
  const result = read(orders.priority);
  for (const { handle } of prefetched) orders.priority.remove(handle);
  return result;
}

function countBelow(list: JobList, rank: number): number {
  return list.countBefore({ rank, slot: 0, index: 0 });
}

/** Returns the parts of the list that belong to the index. */
function spansOf(list: JobList, index: SortedIndex): Span[] {
  if (index.sort !== 'priority' || index.prioritized === undefined) return [[0, list.size]];
  const start = countBelow(list, 0);
  const end = countBelow(list, 1);
  if (!index.prioritized) return [[start, end]];
  return [
    [0, start],
    [end, list.size],
  ];
}

function readSpans(list: JobList, spans: readonly Span[], range: SortedRange): SortKey[] {
  const { descending, limit } = range;
  const [lowest, highest] = spanAfterCursor(list, range);
  const keys: SortKey[] = [];
  let { skip } = range;
  for (const span of descending ? spans.toReversed() : spans) {
    const start = Math.max(span[0], lowest);
    const end = Math.min(span[1], highest);
    const size = Math.max(0, end - start);
    const skipped = Math.min(skip, size);
    const count = Math.min(size - skipped, limit - keys.length);
    skip -= skipped;
    if (descending) keys.push(...list.keysAt(end - skipped - count, count).reverse());
    else keys.push(...list.keysAt(start + skipped, count));
  }
  return keys;
}

/** The cursor's job need not be in the list any more. */
function spanAfterCursor(list: JobList, { after, descending }: SortedRange): Span {
  const id = after && parseJobId(after.jobId);
  if (after === undefined || id === undefined) return [0, list.size];
  const key = { rank: after.rank, slot: id.slot, index: id.index };
  return descending ? [0, list.countBefore(key)] : [list.countBefore({ ...key, index: key.index + 1 }), list.size];
}
