import { readUint64, uint64Key } from './bytes.js';
import type { JobPlace } from './history-index.js';
import type { HistoryBlock, JobTerms } from './history-store.js';
import type { Tree } from './lmdb-environment.js';

// Which finished jobs have a term. A row has the jobs of one write that have the term and were submitted in some slots side by side, a span: so a
// write has few rows for each term, and a search of several terms looks only at spans in which all of them are.

const SLOTS_PER_SPAN = 256;
/** The index in a job id has no more. */
const INDEXES_PER_SLOT = 2 ** 20;
const PLACE_BYTES = 4;
const TERM_BYTES = 2;

/** Terms of one span, with the jobs of one write that have them. */
export interface SpanTerms {
  readonly span: number;
  readonly places: ReadonlyMap<number, Buffer>;
}

/** The index of these blocks. */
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

/** Sorts by term, then by span, then by the write: `first` is the key of its first block. */
export function termKey(term: number, span: number, first: Buffer): Buffer {
  const key = Buffer.allocUnsafe(TERM_BYTES);
  key.writeUInt16BE(term);
  return Buffer.concat([key, uint64Key(span), first]);
}

const NOTHING = Buffer.alloc(0);

/** Where spans of a search begin. */
export function spanOf(below: JobPlace | undefined): number {
  return below === undefined ? 2 ** 45 : Math.floor(below.slot / SLOTS_PER_SPAN);
}

/**
 * Jobs that have all of these terms, of each of which one of several words is enough, in the highest span from `span` down that may have some.
 * Undefined when there is none. `unsealed` gives what a row holds.
 */
export function jobsOfSpan(
  tree: Tree,
  unsealed: (row: Buffer) => Buffer | undefined,
  terms: JobTerms,
  span: number,
): { readonly span: number; readonly jobs: readonly JobPlace[] } | undefined {
  const common = commonSpan(tree, terms, span);
  if (common === undefined) return undefined;
  let found: ReadonlySet<number> | undefined;
  for (const alternatives of terms) {
    const places = new Set<number>();
    for (const term of alternatives) {
      const range = { start: termKey(term, common, NOTHING), end: termKey(term, common + 1, NOTHING) };
      for (const { value } of tree.getRange(range)) {
        const row = unsealed(value) ?? NOTHING;
        for (let at = 0; at < row.length; at += PLACE_BYTES) {
          const place = row.readUInt32BE(at);
          if (found === undefined || found.has(place)) places.add(place);
        }
      }
    }
    found = places;
  }
  const newestFirst = [...(found ?? [])].sort((left, right) => right - left);
  const jobs = newestFirst.map((place) => ({
    slot: common * SLOTS_PER_SPAN + Math.floor(place / INDEXES_PER_SLOT),
    index: place % INDEXES_PER_SLOT,
  }));
  return { span: common, jobs };
}

/** The highest span from this one down in which each term is. */
function commonSpan(tree: Tree, terms: JobTerms, from: number): number | undefined {
  let span = from;
  for (let agreed = 0; agreed < terms.length;) {
    agreed = 0;
    for (const alternatives of terms) {
      const highest = Math.max(...alternatives.map((term) => highestSpan(tree, term, span)));
      if (highest < 0) return undefined;
      if (highest === span) agreed += 1;
      span = highest;
    }
  }
  return span;
}

/** Of this term, from a span down; -1 when there is none. */
function highestSpan(tree: Tree, term: number, from: number): number {
  const range = { start: termKey(term, from + 1, NOTHING), end: termKey(term, 0, NOTHING), reverse: true, limit: 1 };
  for (const key of tree.getKeys(range)) return readUint64(key, TERM_BYTES) ?? -1;
  return -1;
}
