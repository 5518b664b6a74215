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

/** Finds the jobs at any position of a queue's orders, without reading their records. */
export interface SortedJobsView {
  /** Builds the index further, by at most `maxJobs` jobs. Returns true if it is complete. */
  build(index: SortedIndex, maxJobs: number): boolean;
  /** The index must be complete. As users see them, the ready jobs include the prefetched ones that wait for a slot. */
  read(index: SortedIndex, range: SortedRange): RankedJob[];
}

/** Positions in a list, from `start` up to but not including `end`. */
type Span = readonly [start: number, end: number];

export function sortedJobsView(current: () => JobsState): SortedJobsView {
  return {
    build: ({ queue, sort }, maxJobs) => sort === 'finished' || buildOrders(current(), queue, maxJobs),
    read(index, range) {
      const state = current();
      const { groupId } = state.options;
      return readKeys(state, index, range).map((key) => ({
        rank: key.rank,
        jobId: mintJobId(groupId, key.slot, key.index),
      }));
    },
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

function readKeys(state: JobsState, index: SortedIndex, range: SortedRange): SortKey[] {
  if (index.sort === 'finished') {
    const list = state.keptJobs.byFinish(index.queue, index.outcome);
    return list === undefined ? [] : readSpans(list, [[0, list.size]], range);
  }
  const orders = state.queues.find(index.queue)?.orders;
  if (orders === undefined) return [];
  if (index.sort === 'due') return readSpans(orders.due, [[0, orders.due.size]], range);

  // A prefetched job stops waiting for a slot without any change of its own, so it joins the order only for this read.
  const prefetched = [...state.workers.prefetched.workers()]
    .flatMap((worker) => jobsWaitingForSlot(state, worker))
    .filter(({ terms }) => terms.queue === index.queue);
  for (const { handle, terms } of prefetched) orders.addReady(handle, terms.priority);
  const keys = readSpans(orders.priority, prioritySpans(orders.priority, index.prioritized), range);
  for (const { handle } of prefetched) orders.priority.remove(handle);
  return keys;
}

function prioritySpans(list: JobList, prioritized: boolean | undefined): Span[] {
  if (prioritized === undefined) return [[0, list.size]];
  const start = list.countBefore({ rank: 0, slot: 0, index: 0 });
  const end = list.countBefore({ rank: 1, slot: 0, index: 0 });
  if (!prioritized) return [[start, end]];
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
