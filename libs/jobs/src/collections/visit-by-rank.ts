import type { Column } from './column.js';

/** At most this many handles are sorted by comparing them. */
const MAX_COMPARED = 64;
const HANDLES_PER_BUCKET = 16;
const MAX_BUCKETS = 2 ** 16;
const HANDLES_PER_SLICE = 4_096;

/**
 * Visits the handles in ascending order of their ranks, pausing after each slice of the work. Handles of equal rank keep
 * their order. This is a bucket sort: it takes linear time if the ranks are spread evenly, and otherwise sorts the large
 * buckets in the same way. It may reorder `handles`.
 */
export function* visitByRank(handles: Int32Array, ranks: Column, visit: (handle: number) => void): Generator<void> {
  if (handles.length <= MAX_COMPARED) {
    for (const handle of handles.sort((left, right) => ranks.get(left) - ranks.get(right))) visit(handle);
    yield;
    return;
  }
  let lowest = Infinity;
  let highest = -Infinity;
  yield* inSlices(handles, (handle) => {
    lowest = Math.min(lowest, ranks.get(handle));
    highest = Math.max(highest, ranks.get(handle));
  });
  if (lowest === highest) {
    yield* inSlices(handles, visit);
    return;
  }

  const bucketCount = Math.min(MAX_BUCKETS, Math.ceil(handles.length / HANDLES_PER_BUCKET));
  const ranksPerBucket = (highest - lowest) / (bucketCount - 1);
  const bucketOf = (handle: number): number => Math.floor((ranks.get(handle) - lowest) / ranksPerBucket);
  for (const bucket of yield* distribute(handles, bucketCount, bucketOf)) yield* visitByRank(bucket, ranks, visit);
}

/** Copies the handles into buckets, and returns those in order. */
function* distribute(
  handles: Int32Array,
  bucketCount: number,
  bucketOf: (handle: number) => number,
): Generator<void, Iterable<Int32Array>> {
  const sizes = new Int32Array(bucketCount);
  yield* inSlices(handles, (handle) => void increment(sizes, bucketOf(handle)));
  let total = 0;
  const nextPlaces = sizes.map((size) => (total += size) - size);
  const distributed = new Int32Array(handles.length);
  yield* inSlices(handles, (handle) => {
    distributed[increment(nextPlaces, bucketOf(handle))] = handle;
  });
  return split(distributed, sizes);
}

function* split(handles: Int32Array, sizes: Int32Array): Iterable<Int32Array> {
  let start = 0;
  for (const size of sizes) {
    if (size > 0) yield handles.subarray(start, start + size);
    start += size;
  }
}

/** Adds 1 to a counter, and returns its previous value. */
function increment(counters: Int32Array, at: number): number {
  const before = counters[at] as number;
  counters[at] = before + 1;
  return before;
}

function* inSlices(handles: Int32Array, visit: (handle: number) => void): Generator<void> {
  for (let start = 0; start < handles.length; start += HANDLES_PER_SLICE) {
    handles.subarray(start, start + HANDLES_PER_SLICE).forEach(visit);
    yield;
  }
}
