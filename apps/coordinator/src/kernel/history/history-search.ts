import { matchesFilter, parseJobId } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord } from '@synod/jobs';
import type { BlockKey, HistoryStore, JobPlace, JobTerms } from '@synod/storage';
import { termsOfFilter } from './history-terms.js';

/**
 * The most records scanned for one page when the index can't narrow the filter. The page is then short and has a
 * cursor.
 */
const MAX_SCANNED_PER_PAGE = 10_000;
const LISTED_AT_ONCE = 500;
const MAX_LISTED_AT_ONCE = 20_000;
const FOUND_BY_INDEX = 2_000;
/** How many records are scanned before yielding to the event loop. */
const SCANNED_AT_ONCE = 100;

export interface SearchedHistory {
  readonly store: Pick<HistoryStore, 'jobsBelow' | 'jobsWith' | 'isIndexed'>;
  readonly idOf: (place: JobPlace) => JobId;
  /** Returns the job's latest final record. Passing its `block`, if known, saves a lookup. */
  readonly recordOf: (jobId: JobId, block: BlockKey | undefined) => JobRecord | undefined;
}

/** A page of finished jobs, newest first. */
export interface HistoryPage {
  readonly records: readonly JobRecord[];
  /** The cursor for the next page; undefined on the last page. */
  readonly nextBeforeJobId: JobId | undefined;
}

interface FoundPlace extends JobPlace {
  readonly block?: BlockKey;
}

/** Returns a page of the finished jobs that match the filter and have ids below `beforeJobId`, newest first. */
export async function searchHistory(
  history: SearchedHistory,
  filter: JobFilter,
  beforeJobId: JobId | undefined,
  limit: number,
): Promise<HistoryPage> {
  const { store, idOf, recordOf } = history;
  const before = beforeJobId === undefined ? undefined : parseJobId(beforeJobId);
  const below = filter.untilMs === undefined ? before : await belowTime(history, filter.untilMs, before);
  const terms = termsOfFilter(filter);
  const places = terms.length > 0 && store.isIndexed ? placesWith(store, terms, below) : allPlaces(store, below);
  const records: JobRecord[] = [];
  let scanned = 0;
  for await (const place of places) {
    const jobId = idOf(place);
    const record = recordOf(jobId, place.block);
    if (record !== undefined && record.submittedAtMs < (filter.sinceMs ?? 0)) break;
    if (record !== undefined && matchesFilter(record, filter)) records.push(record);
    scanned += 1;
    if (records.length >= limit || scanned >= MAX_SCANNED_PER_PAGE) return { records, nextBeforeJobId: jobId };
    if (scanned % SCANNED_AT_ONCE === 0) await yieldToEventLoop();
  }
  return { records, nextBeforeJobId: undefined };
}

/** Yields all finished jobs that match the filter, newest first, in batches that may be empty. */
export async function* scanHistory(history: SearchedHistory, filter: JobFilter): AsyncGenerator<readonly JobRecord[]> {
  const { store, idOf, recordOf } = history;
  // The index is faster for a few matches, and a sequential scan for many. Start with the index.
  const { records, nextBeforeJobId } = await searchHistory(history, filter, undefined, FOUND_BY_INDEX);
  yield records;
  if (nextBeforeJobId === undefined) return;
  const batch: JobRecord[] = [];
  let scanned = 0;
  for await (const place of allPlaces(store, parseJobId(nextBeforeJobId))) {
    const record = recordOf(idOf(place), place.block);
    if (record !== undefined && record.submittedAtMs < (filter.sinceMs ?? 0)) break;
    if (record !== undefined && matchesFilter(record, filter)) batch.push(record);
    if ((scanned += 1) % LISTED_AT_ONCE !== 0) continue;
    yield batch.splice(0);
    await yieldToEventLoop();
  }
  yield batch;
}

async function* allPlaces(
  store: SearchedHistory['store'],
  below: JobPlace | undefined,
): AsyncGenerator<FoundPlace, void, undefined> {
  // Each `jobsBelow` call sorts all jobs of several slots, however few it returns. To need fewer calls, the batch size
  // grows as the caller keeps reading.
  for (let from = below, size = LISTED_AT_ONCE; ; size = Math.min(8 * size, MAX_LISTED_AT_ONCE)) {
    const listed = store.jobsBelow(from, size);
    yield* listed;
    if (listed.length < size) return;
    from = listed.at(-1);
  }
}

/** Yields the positions of the jobs that the index lists under these terms. Hash collisions may add false matches. */
async function* placesWith(
  store: SearchedHistory['store'],
  terms: JobTerms,
  below: JobPlace | undefined,
): AsyncGenerator<FoundPlace, void, undefined> {
  let from: number | undefined;
  do {
    const { jobs, next } = store.jobsWith(terms, below, from);
    yield* jobs;
    from = next;
    await yieldToEventLoop();
  } while (from !== undefined);
}

/**
 * Returns a position in the history such that all jobs submitted before `timeMs` are below it. A few later jobs may be
 * below it too. A binary search works because job ids grow with submission time.
 */
async function belowTime(
  { store, idOf, recordOf }: SearchedHistory,
  timeMs: number,
  before: JobPlace | undefined,
): Promise<JobPlace | undefined> {
  const [newest] = store.jobsBelow(before, 1);
  if (newest === undefined) return before;
  // Invariant: all jobs in slots below `low` were submitted before `timeMs`; the newest job through slot `high` was
  // not.
  let low = 0;
  let high = newest.slot + 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const [place] = store.jobsBelow({ slot: middle, index: 0 }, 1);
    const record = place && recordOf(idOf(place), place.block);
    if (place === undefined || record === undefined || record.submittedAtMs < timeMs) low = middle;
    else high = place.slot;
    await yieldToEventLoop();
  }
  return newest.slot <= low ? before : { slot: low + 1, index: 0 };
}

function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
