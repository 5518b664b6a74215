import { performance } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { compileFunction, runInNewContext } from 'node:vm';
import { Ring } from '@synod/hashing';
import type { WeightedNode } from '@synod/hashing';
import { SeededRandom } from '@synod/testkit';
import { median } from '../report.js';

/**
 * The hash ring's performance with a given number of workers. Each measurement is repeated and the best result is kept,
 * because other load on the machine can only make a result worse.
 */
export interface RingFigures {
  readonly workers: number;
  readonly lookupsPerSecond: number;
  readonly buildMs: number;
  /** The time to add a worker to the ring and do the next lookup. */
  readonly addMs: number;
  /** The time to remove a worker from the ring and do the next lookup. */
  readonly removeMs: number;
  readonly memoryBytes: number;
  /** How unevenly the keys are spread: the standard deviation of the workers' shares, divided by the mean share. */
  readonly deviation: number;
  /** The largest share of the keys that a worker has, divided by the mean share. */
  readonly worst: number;
}

const KEYS = 100_000;
const MEASURE_MS = 250;

export function measureRing(workers: number, rounds: number): RingFigures {
  const nodes = nodesOf(workers);
  const keys = keysOf(KEYS);
  const memoryBytes = bytesOf(nodes);
  let ring = usedRing(nodes);
  const builds = repeat(rounds, () => timeMs(() => (ring = usedRing(nodes))));
  const updates = repeat(rounds, () => updateTimes(ring, workers));
  const shares = [...ring.shares().values()].map((share) => share * workers);
  return {
    workers,
    lookupsPerSecond: Math.max(...repeat(rounds, () => lookupRate(loopOver(ring), keys))),
    buildMs: Math.min(...builds),
    addMs: Math.min(...updates.map(({ addMs }) => addMs)),
    removeMs: Math.min(...updates.map(({ removeMs }) => removeMs)),
    memoryBytes,
    deviation: Math.sqrt(shares.reduce((sum, share) => sum + (share - 1) ** 2, 0) / workers),
    worst: Math.max(...shares),
  };
}

export function nodesOf(count: number): WeightedNode[] {
  return Array.from({ length: count }, (_, at) => ({ nodeId: nodeIdOf(at), weight: 1 }));
}

function nodeIdOf(at: number): string {
  return `worker-${String(at).padStart(6, '0')}`;
}

/** The format of the keys: ids of eight hexadecimal digits, or `customer-` and a number. */
export type KeyKind = 'ids' | 'numbered names';
export const KEY_KINDS: readonly KeyKind[] = ['ids', 'numbered names'];

/**
 * Generates lookup keys that resemble those of real requests. The keys are shuffled: with a weak hash, keys in sequence
 * would hit nearby memory and make lookups unrealistically fast. Each key is also converted to one contiguous string,
 * because V8 stores a concatenated string in pieces, which are slower to hash.
 */
export function keysOf(count: number, kind: KeyKind = 'numbered names'): string[] {
  const random = new SeededRandom(7);
  // Multiplying by an odd constant is a bijection on 32 bits, so the ids are unique.
  const id = (at: number): string => (Math.imul(at + 1, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0');
  const textOf = (at: number): string => (kind === 'ids' ? id(at) : `customer-${at}`);
  const keys = Array.from({ length: count }, (_, at) => Buffer.from(textOf(at)).toString('latin1'));
  for (let at = count - 1; at > 0; at -= 1) {
    const other = random.nextUint32() % (at + 1);
    [keys[at], keys[other]] = [keys[other] as string, keys[at] as string];
  }
  return keys;
}

/** A function that looks up the owning worker of each key once. The benchmark measures how long it takes. */
export type LookUpAll = (keys: readonly string[]) => unknown;

/**
 * Compiles a new lookup loop for one hashing library. If all libraries shared one loop, V8 would optimize it for
 * whichever ran first, and the comparison would be unfair.
 */
export function loopOver(placement: { readonly owner: (key: string) => unknown }): LookUpAll {
  const source = 'let owner; for (const key of keys) owner = placement.owner(key); return owner;';
  const loop = compileFunction(source, ['placement', 'keys']) as (...parameters: readonly unknown[]) => unknown;
  return (keys) => loop(placement, keys);
}

/**
 * Looks up all keys repeatedly for `measureMs`, and returns the lookups per second of the fastest pass. Slower passes
 * are ignored, because other load on the machine may have interrupted them.
 */
export function lookupRate(lookUpAll: LookUpAll, keys: readonly string[], measureMs = MEASURE_MS): number {
  let fastestMs = Infinity;
  let leftMs = measureMs;
  while (leftMs > 0) {
    const tookMs = timeMs(() => lookUpAll(keys));
    fastestMs = Math.min(fastestMs, tookMs);
    leftMs -= tookMs;
  }
  return (keys.length / fastestMs) * 1_000;
}

function timeMs(work: () => unknown): number {
  const startedMs = performance.now();
  work();
  return performance.now() - startedMs;
}

function repeat<Result>(rounds: number, turn: () => Result): Result[] {
  return Array.from({ length: rounds }, turn);
}

/**
 * Measures the median time to add a worker to the hash ring, and the median time to remove it. Each time includes the
 * first lookup after the change.
 */
function updateTimes(ring: Ring, workers: number): { readonly addMs: number; readonly removeMs: number } {
  const joining = nodeIdOf(workers);
  const adds: number[] = [];
  const removes: number[] = [];
  // Repeat the measurement 20 times. The first few run before V8 has optimized the code, and must not affect the
  // median.
  for (let update = 0; update < 20; update += 1) {
    adds.push(timeMs(() => (ring.set(joining), ring.owner('after'))));
    removes.push(timeMs(() => (ring.remove(joining), ring.owner('after'))));
  }
  return { addMs: median(adds), removeMs: median(removes) };
}

function usedRing(nodes: readonly WeightedNode[]): Ring {
  const ring = new Ring({}, nodes);
  ring.owner('first');
  return ring;
}

/**
 * Measures the memory of one ring, in bytes. A small ring is built many times and averaged, so that unrelated
 * allocations don't distort the result.
 */
function bytesOf(nodes: readonly WeightedNode[]): number {
  const copies = nodes.length < 1_000 ? 50 : 2;
  usedRing(nodes);
  const before = usedBytes();
  const kept = repeat(copies, () => usedRing(nodes));
  return Math.max(0, (usedBytes() - before) / kept.length);
}

let collect: (() => void) | undefined;

/** The bytes used by the heap and typed arrays after a garbage collection. */
function usedBytes(): number {
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
