import { estimateBytes, matchesFilter, parseJobId } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord } from '@synod/jobs';
import type { BlockKey, HistoryStore, JobPlace, JobTerms } from '@synod/storage';
import type { CountLoaded } from '../memory/read-memory.js';
import type { TimeSlices } from '../time-slices.js';
import { termsOfFilter } from './history-terms.js';
import { MAX_HELD_BYTES, READ_BATCH_BYTES } from './read-sizes.js';

/**
 * The most job records scanned for one page of results when no index applies to the filter. At this limit the search
 * returns the matches found so far, with a cursor from which to continue.
 */
const MAX_SCANNED_PER_PAGE = 10_000;
const LISTED_AT_ONCE = 500;
const MAX_LISTED_AT_ONCE = 20_000;
const FOUND_BY_INDEX = 2_000;
/** The most records that are scanned for one batch of a scan. */
const SCANNED_PER_BATCH = 500;

export interface SearchedHistory {
  readonly store: Pick<HistoryStore, 'jobsAbove' | 'jobsBelow' | 'jobsWith' | 'isIndexed' | 'isGrouped'>;
  readonly timeSlices: TimeSlices;
  readonly idOf: (place: JobPlace) => JobId;
  /**
   * Returns the record of a finished job; the latest one if the job finished more than once. `block` is the storage
   * block that holds the record. Passing it, if known, saves a lookup.
   */
  readonly recordOf: (jobId: JobId, block: BlockKey | undefined) => JobRecord | undefined;
  /** The slot of the last entry that set cluster time back, or 0. */
  readonly timeResetSlot: number;
}

/** A page of finished jobs. */
export interface HistoryPage {
  readonly records: readonly JobRecord[];
  /** The cursor for the next page; undefined on the last page. */
  readonly nextBeforeJobId: JobId | undefined;
}

interface FoundPlace extends JobPlace {
  readonly block?: BlockKey;
}

/**
 * Returns a page of the finished jobs that match the filter and follow the cursor, in the filter's order. Large
 * records end the page early.
 */
export async function searchHistory(
  history: SearchedHistory,
  filter: JobFilter,
  beforeJobId: JobId | undefined,
  limit: number,
  countLoaded?: CountLoaded,
): Promise<HistoryPage> {
  const { store, idOf } = history;
  const before = beforeJobId === undefined ? undefined : parseJobId(beforeJobId);
  // Version 0.2 stored no terms for unique keys. Its jobs get them in the same pass that puts them into groups.
  const terms = store.isIndexed ? termsOfFilter(filter, store.isGrouped) : [];
  const places = filter.oldestFirst
    ? oldestPlaces(history, filter, terms, before)
    : await newestPlaces(history, filter, terms, before);
  const records: JobRecord[] = [];
  let bytes = 0;
  let hasRoom = true;
  let scanned = 0;
  for await (const place of places) {
    const record = await readRecord(history, place);
    if (!filter.oldestFirst && record !== undefined && record.submittedAtMs < (filter.sinceMs ?? 0)) break;
    if (record !== undefined && matchesFilter(record, filter)) {
      records.push(record);
      const recordBytes = estimateBytes(record);
      bytes += recordBytes;
      if (countLoaded !== undefined) hasRoom = await countLoaded(recordBytes);
    }
    scanned += 1;
    const isFull = records.length >= limit || bytes >= MAX_HELD_BYTES || !hasRoom;
    if (isFull || scanned >= MAX_SCANNED_PER_PAGE) return { records, nextBeforeJobId: idOf(place) };
  }
  return { records, nextBeforeJobId: undefined };
}

/** Yields all finished jobs that match the filter, newest first, in batches that may be empty. */
export async function* scanHistory(
  history: SearchedHistory,
  filter: JobFilter,
  beforeJobId?: JobId,
): AsyncGenerator<readonly JobRecord[]> {
  // Fetch the first `FOUND_BY_INDEX` matching jobs through the search index, which is the fastest way when few jobs
  // match. If more jobs match than that, scan the rest of the history sequentially, which is faster for many matches.
  const { records, nextBeforeJobId } = await searchHistory(history, filter, beforeJobId, FOUND_BY_INDEX);
  yield records;
  if (nextBeforeJobId === undefined) return;
  const batch: JobRecord[] = [];
  let scanned = 0;
  let bytes = 0;
  for await (const place of allPlaces(history.store, parseJobId(nextBeforeJobId))) {
    const record = await readRecord(history, place);
    if (record !== undefined && record.submittedAtMs < (filter.sinceMs ?? 0)) break;
    if (record !== undefined && matchesFilter(record, filter)) batch.push(record);
    scanned += 1;
    bytes += estimateBytes(record);
    if (scanned < SCANNED_PER_BATCH && bytes < READ_BATCH_BYTES) continue;
    scanned = 0;
    bytes = 0;
    yield batch.splice(0);
  }
  yield batch;
}

function readRecord(
  { timeSlices, idOf, recordOf }: SearchedHistory,
  place: FoundPlace,
): Promise<JobRecord | undefined> {
  return timeSlices.run(() => recordOf(idOf(place), place.block));
}

async function newestPlaces(
  history: SearchedHistory,
  { untilMs }: JobFilter,
  terms: JobTerms,
  before: JobPlace | undefined,
): Promise<AsyncIterable<FoundPlace>> {
  const below = untilMs === undefined ? before : await belowTime(history, untilMs, before);
  return terms.length > 0 ? placesWith(history, terms, below) : allPlaces(history.store, below);
}

/** Yields the positions of the jobs that may match and are newer than `after`, oldest first. */
async function* oldestPlaces(
  history: SearchedHistory,
  { sinceMs, untilMs }: JobFilter,
  terms: JobTerms,
  after: JobPlace | undefined,
): AsyncGenerator<FoundPlace, void, undefined> {
  const above = after ?? (await aboveTime(history, sinceMs));
  const end = untilMs === undefined ? undefined : await belowTime(history, untilMs, undefined);
  let from: number | undefined;
  do {
    const { jobs, next } = await history.timeSlices.run(() => history.store.jobsAbove(terms, above, from));
    for (const place of jobs) {
      if (end !== undefined && place.slot >= end.slot) return;
      yield place;
    }
    from = next;
  } while (from !== undefined);
}

/** Returns a position below all jobs that were submitted at or after `timeMs`. After a reset of the time, any job may be one. */
async function aboveTime(history: SearchedHistory, timeMs: number | undefined): Promise<JobPlace> {
  const [newest] = timeMs === undefined || history.timeResetSlot > 0 ? [] : history.store.jobsBelow(undefined, 1);
  const slot = newest === undefined ? 0 : await firstSlotSince(history, timeMs ?? 0, newest);
  return { slot, index: -1 };
}

async function* allPlaces(
  store: SearchedHistory['store'],
  below: JobPlace | undefined,
): AsyncGenerator<FoundPlace, void, undefined> {
  // Ask for a larger batch each time, to keep the number of `jobsBelow` calls low. Each call is expensive even for a
  // small batch, because it sorts all jobs of several log slots.
  for (let from = below, size = LISTED_AT_ONCE; ; size = Math.min(8 * size, MAX_LISTED_AT_ONCE)) {
    const listed = store.jobsBelow(from, size);
    yield* listed;
    if (listed.length < size) return;
    from = listed.at(-1);
  }
}

/**
 * Yields the positions of the jobs that the search index finds for `terms`. The index stores hashes, so some results
 * may be false matches that the caller must filter out.
 */
async function* placesWith(
  { store, timeSlices }: SearchedHistory,
  terms: JobTerms,
  below: JobPlace | undefined,
): AsyncGenerator<FoundPlace, void, undefined> {
  let from: number | undefined;
  do {
    const { jobs, next } = await timeSlices.run(() => store.jobsWith(terms, below, from));
    yield* jobs;
    from = next;
  } while (from !== undefined);
}

/**
 * Converts a time to an upper bound for searching the history by job id. Every job submitted before `timeMs` sorts
 * below the returned bound. A few jobs submitted later may sort below it too. The bound is found by binary search,
 * which works because job ids grow with submission time. They do so only since the last reset of the time, so the bound
 * is never before that.
 */
async function belowTime(
  history: SearchedHistory,
  timeMs: number,
  before: JobPlace | undefined,
): Promise<JobPlace | undefined> {
  const [newest] = history.store.jobsBelow(before, 1);
  if (newest === undefined) return before;
  const slot = await firstSlotSince(history, timeMs, newest);
  return newest.slot <= slot ? before : { slot: slot + 1, index: 0 };
}

async function firstSlotSince(history: SearchedHistory, timeMs: number, newest: JobPlace): Promise<number> {
  const { store } = history;
  // Binary search for the first log slot with a job that was submitted at or after `timeMs`. All jobs in slots below
  // `low` were submitted before `timeMs`. `high` is either past the newest slot, or a slot with a job submitted at or
  // after `timeMs`.
  let low = 0;
  let high = newest.slot + 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const [place] = store.jobsBelow({ slot: middle, index: 0 }, 1);
    const record = place && (await readRecord(history, place));
    const isBelow = record === undefined || record.submittedAtMs < timeMs;
    if (place === undefined || place.slot <= history.timeResetSlot || isBelow) low = middle;
    else high = place.slot;
  }
  return low;
}
