import { readUint64, uint64Key } from './bytes.js';
import type { JobPlace, ListOrder } from './history-index.js';
import type { HistoryBlock, JobTerms } from './history-store.js';
import type { Tree } from './lmdb-environment.js';

// The index from search terms to finished jobs. Jobs are grouped by the log slot in which they were submitted, into
// ranges of adjacent slots called spans. Each write to the history adds one index row per term and span. A write
// therefore needs few rows per term, and a search for several terms reads only the spans that contain all of them.

const SLOTS_PER_SPAN = 256;
/**
 * An upper bound on the number of jobs submitted in one log slot. A job's index within its slot is always below this
 * value.
 */
const INDEXES_PER_SLOT = 2 ** 20;
const PLACE_BYTES = 4;
const TERM_BYTES = 2;

/**
 * A piece of the job history's search index. It covers the jobs that one write stored and that were submitted within
 * one span (a range of adjacent log slots). It maps each search term to the encoded ids of the jobs that have the term.
 */
export interface SpanTerms {
  readonly span: number;
  readonly places: ReadonlyMap<number, Buffer>;
}

/** Builds the search index entries for these blocks of finished jobs. */
export function termsOfBlocks(blocks: readonly HistoryBlock[]): readonly SpanTerms[] {
  const spans = new Map<number, Map<number, number[]>>();
  for (const { jobs, terms } of blocks) {
    for (const [term, numbers] of terms) {
      for (const number of numbers) {
        const slot = jobs[2 * number] as number;
        const span = Math.floor(slot / SLOTS_PER_SPAN);
        const ofSpan = spans.get(span) ?? new Map<number, number[]>();
        spans.set(span, ofSpan);
        const place = (slot % SLOTS_PER_SPAN) * INDEXES_PER_SLOT + (jobs[2 * number + 1] as number);
        const places = ofSpan.get(term);
        if (places === undefined) ofSpan.set(term, [place]);
        else places.push(place);
      }
    }
  }
  return [...spans].map(([span, terms]) => ({
    span,
    places: new Map([...terms].map(([term, places]) => [term, encode(places)])),
  }));
}

function encode(places: readonly number[]): Buffer {
  const row = Buffer.allocUnsafe(places.length * PLACE_BYTES);
  for (const [at, place] of places.entries()) row.writeUInt32BE(place, at * PLACE_BYTES);
  return row;
}

/** A set of jobs, held in the form in which the rows of the search index name them. */
export class SpanPlaces {
  private readonly spans = new Map<number, Set<number>>();

  /** `jobs` is a flat list of slot and index pairs. */
  static of(jobs: readonly number[]): SpanPlaces {
    const places = new SpanPlaces();
    for (let at = 0; at < jobs.length; at += 2) places.add({ slot: jobs[at] as number, index: jobs[at + 1] as number });
    return places;
  }

  add(job: JobPlace): void {
    const span = spanOf(job);
    let places = this.spans.get(span);
    if (places === undefined) this.spans.set(span, (places = new Set()));
    places.add(placeInSpan(job));
  }

  has(job: JobPlace): boolean {
    return this.spans.get(spanOf(job))?.has(placeInSpan(job)) === true;
  }

  /** Returns an index row of `span` with only the jobs of this set. */
  filter(span: number, row: Buffer): Buffer {
    const places = this.spans.get(span);
    const left: number[] = [];
    for (let at = 0; places !== undefined && at < row.length; at += PLACE_BYTES) {
      const place = row.readUInt32BE(at);
      if (places.has(place)) left.push(place);
    }
    return encode(left);
  }
}

function placeInSpan({ slot, index }: JobPlace): number {
  return (slot % SLOTS_PER_SPAN) * INDEXES_PER_SLOT + index;
}

/**
 * Builds the key of a row in the job history's search index. Keys sort by search term, then by `span` (the index of a
 * range of adjacent log slots), then by `first`. `first` identifies the write that added the row, so that different
 * writes never overwrite each other's rows.
 */
export function termKey(term: number, span: number, first: Buffer): Buffer {
  const key = Buffer.allocUnsafe(TERM_BYTES);
  key.writeUInt16BE(term);
  return Buffer.concat([key, uint64Key(span), first]);
}

const NOTHING = Buffer.alloc(0);

/** Returns the index of the range of log slots (span) in which a search for jobs older than `below` starts. */
export function spanOf(below: JobPlace | undefined): number {
  return below === undefined ? 2 ** 45 : Math.floor(below.slot / SLOTS_PER_SPAN);
}

/**
 * Performs one step of a search of the job history. A job matches if it has at least one search term from each list in
 * `terms`. The step finds the newest span (range of adjacent log slots) that may hold a match, among those with an
 * index up to `span`. It returns the matching jobs of that span, or undefined if there is no such span. `unsealed`
 * verifies an index row's checksum and returns the row's content. With `oldestFirst`, the search goes up from `span`.
 */
export function jobsOfSpan(
  tree: Tree,
  unsealed: (row: Buffer) => Buffer | undefined,
  terms: JobTerms,
  span: number,
  order: ListOrder = 'newestFirst',
): { readonly span: number; readonly jobs: Iterable<JobPlace> } | undefined {
  const common = commonSpan(tree, terms, span, order);
  if (common === undefined) return undefined;
  const rowsOf = (term: number): Buffer[] => {
    const range = { start: termKey(term, common, NOTHING), end: termKey(term, common + 1, NOTHING) };
    return Array.from(tree.getRange(range), ({ value }) => unsealed(value) ?? NOTHING);
  };
  // A span can hold hundreds of thousands of jobs. They stay numbers in typed arrays until the caller asks for them.
  const [first = new Uint32Array(), ...others] = terms.map((alternatives) =>
    sortedPlaces(alternatives.flatMap(rowsOf)),
  );
  const places = others.reduce(intersection, first);
  return { span: common, jobs: distinctJobs(common, order === 'oldestFirst' ? places : places.reverse()) };
}

/** Decodes index rows into one ascending list. A job that several rows name appears as often. */
function sortedPlaces(rows: readonly Buffer[]): Uint32Array {
  const bytes = Buffer.concat(rows);
  const places = new Uint32Array(bytes.length / PLACE_BYTES);
  for (let at = 0; at < places.length; at += 1) places[at] = bytes.readUInt32BE(at * PLACE_BYTES);
  return places.sort();
}

/** Returns the places of `left` that are also in `right`. Both lists must be ascending. */
function intersection(left: Uint32Array, right: Uint32Array): Uint32Array {
  let at = 0;
  return left.filter((place) => {
    while ((right[at] ?? Infinity) < place) at += 1;
    return right[at] === place;
  });
}

/** Yields each job of a sorted list of places once. */
function* distinctJobs(span: number, places: Uint32Array): Generator<JobPlace> {
  for (let at = 0; at < places.length; at += 1) {
    const place = places[at] as number;
    if (place === places[at + 1]) continue;
    yield { slot: span * SLOTS_PER_SPAN + Math.floor(place / INDEXES_PER_SLOT), index: place % INDEXES_PER_SLOT };
  }
}

/** Yields the jobs that are newer than `above`. */
export function* newerThan(above: JobPlace, jobs: Iterable<JobPlace>): Generator<JobPlace> {
  for (const job of jobs) {
    if (job.slot > above.slot || (job.slot === above.slot && job.index > above.index)) yield job;
  }
}

/** Yields the jobs that are older than `below`, or all jobs if it is undefined. */
export function* olderThan(below: JobPlace | undefined, jobs: Iterable<JobPlace>): Generator<JobPlace> {
  for (const job of jobs) {
    if (below === undefined || job.slot < below.slot || (job.slot === below.slot && job.index < below.index)) yield job;
  }
}

/**
 * Finds the next span (range of adjacent log slots) that may hold a matching job. That span must contain at least one
 * search term from each list in `terms`. The search begins at the span `from`, and goes on in `order`. Returns the span's
 * index.
 */
function commonSpan(tree: Tree, terms: JobTerms, from: number, order: ListOrder): number | undefined {
  let span = from;
  for (let agreed = 0; agreed < terms.length;) {
    agreed = 0;
    for (const alternatives of terms) {
      const nearest =
        order === 'oldestFirst'
          ? Math.min(...alternatives.map((term) => lowestSpan(tree, term, span)))
          : Math.max(...alternatives.map((term) => highestSpan(tree, term, span)));
      if (nearest < 0 || nearest === Infinity) return undefined;
      if (nearest === span) agreed += 1;
      span = nearest;
    }
  }
  return span;
}

/**
 * Returns the index of the newest span (range of log slots) that has a job with the search term `term`. Only spans with
 * an index up to `from` are considered. Returns -1 if there is none.
 */
function highestSpan(tree: Tree, term: number, from: number): number {
  const range = { start: termKey(term, from + 1, NOTHING), end: termKey(term, 0, NOTHING), reverse: true, limit: 1 };
  for (const key of tree.getKeys(range)) return readUint64(key, TERM_BYTES) ?? -1;
  return -1;
}

/** Like {@link highestSpan}, for the oldest span from `from` on. Returns Infinity if there is none. */
function lowestSpan(tree: Tree, term: number, from: number): number {
  const range = { start: termKey(term, from, NOTHING), end: termKey(term, spanOf(undefined), NOTHING), limit: 1 };
  for (const key of tree.getKeys(range)) return readUint64(key, TERM_BYTES) ?? Infinity;
  return Infinity;
}
