import { matchesFilter, parseJobId } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord } from '@synod/jobs';
import type { BlockKey, HistoryStore, JobPlace, JobTerms } from '@synod/storage';
import { termsOfFilter } from './history-terms.js';

/** Records looked at for one page, at most, where the index knows too little of a filter; the page then says where to go on. */
const MAX_LOOKED_AT = 10_000;
const LISTED_AT_ONCE = 500;
const MAX_LISTED_AT_ONCE = 20_000;
const FOUND_BY_INDEX = 2_000;
/** Then others have their turn. */
const LOOKED_AT_ONCE = 100;

export interface SearchedHistory {
  readonly store: Pick<HistoryStore, 'jobsBelow' | 'jobsWith' | 'isIndexed'>;
  readonly idOf: (place: JobPlace) => JobId;
  /** The job as it ended last; `block`: where that is, if it is known. */
  readonly recordOf: (jobId: JobId, block: BlockKey | undefined) => JobRecord | undefined;
}

/** Some records, newest first. */
export interface HistoryPage {
  readonly records: readonly JobRecord[];
  /** From where the next page goes on; undefined at the end. */
  readonly nextBeforeJobId: JobId | undefined;
}

interface FoundPlace extends JobPlace {
  readonly block?: BlockKey;
}

/** Finished jobs of a filter, newest first, from below `beforeJobId`. */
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
  let looked = 0;
  for await (const place of places) {
    const jobId = idOf(place);
    const record = recordOf(jobId, place.block);
    if (record !== undefined && record.submittedAtMs < (filter.sinceMs ?? 0)) break;
    if (record !== undefined && matchesFilter(record, filter)) records.push(record);
    looked += 1;
    if (records.length >= limit || looked >= MAX_LOOKED_AT) return { records, nextBeforeJobId: jobId };
    if (looked % LOOKED_AT_ONCE === 0) await othersTurn();
  }
  return { records, nextBeforeJobId: undefined };
}

/** All finished jobs of a filter, newest first, in portions that may be empty. */
export async function* scanHistory(history: SearchedHistory, filter: JobFilter): AsyncGenerator<readonly JobRecord[]> {
  const { store, idOf, recordOf } = history;
  // The index finds few jobs quickly. Many are quicker read in a row.
  const { records, nextBeforeJobId } = await searchHistory(history, filter, undefined, FOUND_BY_INDEX);
  yield records;
  if (nextBeforeJobId === undefined) return;
  const portion: JobRecord[] = [];
  let looked = 0;
  for await (const place of allPlaces(store, parseJobId(nextBeforeJobId))) {
    const record = recordOf(idOf(place), place.block);
    if (record !== undefined && record.submittedAtMs < (filter.sinceMs ?? 0)) break;
    if (record !== undefined && matchesFilter(record, filter)) portion.push(record);
    if ((looked += 1) % LISTED_AT_ONCE !== 0) continue;
    yield portion.splice(0);
    await othersTurn();
  }
  yield portion;
}

async function* allPlaces(
  store: SearchedHistory['store'],
  below: JobPlace | undefined,
): AsyncGenerator<FoundPlace, void, undefined> {
  // Who reads on gets more at a time: each call sorts all jobs of some slots.
  for (let from = below, size = LISTED_AT_ONCE; ; size = Math.min(8 * size, MAX_LISTED_AT_ONCE)) {
    const listed = store.jobsBelow(from, size);
    yield* listed;
    if (listed.length < size) return;
    from = listed.at(-1);
  }
}

/** Of jobs that may have these terms. */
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
    await othersTurn();
  } while (from !== undefined);
}

/** The place below which all jobs lie that were submitted before this time, and few others: who came later has a higher id. */
async function belowTime(
  { store, idOf, recordOf }: SearchedHistory,
  timeMs: number,
  before: JobPlace | undefined,
): Promise<JobPlace | undefined> {
  const [newest] = store.jobsBelow(before, 1);
  if (newest === undefined) return before;
  // All jobs of the slots below `low` came before that time; the newest job below `high` + 1 did not.
  let low = 0;
  let high = newest.slot + 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const [place] = store.jobsBelow({ slot: middle, index: 0 }, 1);
    const record = place && recordOf(idOf(place), place.block);
    if (place === undefined || record === undefined || record.submittedAtMs < timeMs) low = middle;
    else high = place.slot;
    await othersTurn();
  }
  return newest.slot <= low ? before : { slot: low + 1, index: 0 };
}

function othersTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
