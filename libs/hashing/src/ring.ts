import { assert } from '@synod/base';
import { murmur3, murmur3Signed } from './murmur3.js';
import { NO_TABLE, ownerTable, placeIn } from './owner-table.js';
import type { OwnerTable } from './owner-table.js';
import { BlockCopy, lowerBound, shiftStarts, sortedEntries, startsOf } from './ring-entries.js';
import type { PlacedPoints } from './ring-entries.js';

/** A node with its weight: its share of the keys relative to others. */
export interface WeightedNode {
  readonly nodeId: string;
  /** Above 0, at most 1,000; 1 is usual. */
  readonly weight: number;
}

const MAX_WEIGHT = 1_000;

export interface RingOptions {
  /**
   * Points of a node of weight 1. 1 to 4,096, default 128: shares then deviate by 1/sqrt(128) = 9 % (one standard
   * deviation). Four times the points halve that, and cost four times the memory and update time.
   */
  readonly virtualNodes: number;
  /** Which of many equally good rings; all processes of a cluster need the same. Default 0. */
  readonly seed: number;
}

const DEFAULT_RING_OPTIONS: RingOptions = { virtualNodes: 128, seed: 0 };

/** Keys and points are hashed apart, or a key that is a node's id would lie on that node's first point. */
const KEY_SEED = 0x7f4a7c15;

/** By UTF-16 code units: total, and the same on every machine. All ties are broken by it. */
export function compareIds(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}

interface RingNode extends PlacedPoints {
  readonly nodeId: string;
  readonly weight: number;
}

/**
 * Consistent hashing on a ring with virtual nodes (Karger et al. 1997).
 *
 * Each node has points on a circle of 2^32 places; a key belongs to the node of the first point at or after its hash. So a
 * node that leaves gives up its own keys and no other moves, and one that joins takes keys and no other moves. Nodes whose
 * points coincide are in order of id. The points lie sorted in typed arrays. As they are spread evenly, the upper bits of a hash
 * tell nearly where its successor is: a lookup reads the index of the first point with those bits and goes on from there, past one
 * point on average, where a binary search would touch seventeen places in memory. An update is one merge and one pass for that index,
 * which at 128,000 points takes some tenths of a millisecond.
 */
export class Ring {
  private readonly options: RingOptions;
  private readonly keySeed: number;
  private readonly nodes = new Map<string, RingNode>();
  /** Ids by place; a place that is free again is undefined and in `freePlaces`. */
  private readonly names: (string | undefined)[] = [];
  private readonly freePlaces: number[] = [];
  /** All points, rising, each with the place of its node behind it: what a lookup reads lies in one line of the cache. */
  private entries: Uint32Array = new Uint32Array(0);
  /** What `entries` was before the last change, to be written over by the next. */
  private spare: Uint32Array = new Uint32Array(0);
  /** By the upper bits of a hash: index in `entries` of the first point with these bits or higher ones. */
  private starts: Uint32Array = new Uint32Array(2);
  /** Bits of a hash below those. */
  private lowBits = 31;
  private table: OwnerTable = NO_TABLE;
  /** Lookups without an answer of the table until one is made; below 0 there is one. */
  private lookupsToTable = 0;
  /** By place: the walk that visited the node last. */
  private visited: Uint32Array = new Uint32Array(0);
  private walk = 0;

  constructor(options: Partial<RingOptions> = {}, nodes: readonly WeightedNode[] = []) {
    this.options = { ...DEFAULT_RING_OPTIONS, ...options };
    const { virtualNodes } = this.options;
    assert(Number.isInteger(virtualNodes) && virtualNodes >= 1 && virtualNodes <= 4_096, 'virtualNodes in range');
    assert(Number.isInteger(this.options.seed), 'seed is an integer');
    this.keySeed = this.options.seed ^ KEY_SEED;
    this.build(nodes);
  }

  /** Number of nodes. */
  get size(): number {
    return this.nodes.size;
  }

  /** Adds the node, or changes its weight. */
  set(nodeId: string, weight = 1): void {
    const known = this.nodes.get(nodeId);
    if (known?.weight === weight) return;
    if (known !== undefined) this.remove(nodeId);
    const node = this.admit(nodeId, weight);
    this.merge(node);
  }

  /** False when it was not there. */
  remove(nodeId: string): boolean {
    const node = this.nodes.get(nodeId);
    if (node === undefined) return false;
    const { entries } = this;
    const left = entries.length - 2 * node.points.length;
    const copy = new BlockCopy(entries, this.roomFor(left));
    let at = 0;
    let previous = -1;
    for (const point of node.points) {
      // Where points coincide, the node's own is among the first of them; its second of the same value, after its first.
      at = point === previous ? at + 2 : this.indexOf(point, at);
      while (entries[at + 1] !== node.at) at += 2;
      copy.upTo(at);
      copy.skip();
      previous = point;
    }
    copy.upTo(entries.length);
    assert(copy.size === left, 'a node takes its own points along', () => nodeId);
    this.take(copy.entries, node.points, -2);
    this.nodes.delete(nodeId);
    this.names[node.at] = undefined;
    this.freePlaces.push(node.at);
    return true;
  }

  /** The node that the key belongs to; undefined without nodes. */
  owner(key: string): string | undefined {
    const hash = murmur3Signed(key, this.keySeed);
    const place = placeIn(this.table, hash);
    return place < 0 ? this.ownerByPoints(hash >>> 0) : this.names[place];
  }

  /**
   * The owner and then its successors, each node once, at most `count`: who takes the key when those before can't. Every
   * prefix is the same whatever the count.
   */
  preferenceList(key: string, count: number): readonly string[] {
    const preferred: string[] = [];
    if (count <= 0) return preferred;
    this.firstAccepted(key, (nodeId) => preferred.push(nodeId) >= count);
    return preferred;
  }

  /** The first node of the whole preference list that `accepts` takes; undefined when it takes none. Asks each node once at most. */
  firstAccepted(key: string, accepts: (nodeId: string) => boolean): string | undefined {
    const { entries, visited } = this;
    const length = entries.length;
    if (length === 0) return undefined;
    const walk = this.nextWalk();
    let unseen = this.nodes.size;
    for (let at = this.successor(this.hashOf(key)); unseen > 0; at = at + 2 === length ? 0 : at + 2) {
      const owner = entries[at + 1] as number;
      if (visited[owner] === walk) continue;
      visited[owner] = walk;
      unseen -= 1;
      const nodeId = this.names[owner] as string;
      if (accepts(nodeId)) return nodeId;
    }
    return undefined;
  }

  /**
   * The one of these nodes that comes first in the key's preference list; undefined when none of them is known. The same
   * as `firstAccepted` of these, at the cost of their number: for few of many.
   */
  firstOf(key: string, nodeIds: Iterable<string>): string | undefined {
    const hash = this.hashOf(key);
    let nearest: string | undefined;
    let nearestDistance = Infinity;
    for (const nodeId of nodeIds) {
      const node = this.nodes.get(nodeId);
      if (node === undefined) continue;
      const at = lowerBound(node.points, hash);
      const point = node.points[at === node.points.length ? 0 : at] as number;
      const distance = (point - hash) >>> 0;
      const isNearer = distance < nearestDistance || (distance === nearestDistance && nodeId < (nearest as string));
      if (!isNearer) continue;
      nearest = nodeId;
      nearestDistance = distance;
    }
    return nearest;
  }

  /** The part of all possible keys that belongs to each node, from 0 to 1; sorted by node id. In time of the whole ring. */
  shares(): ReadonlyMap<string, number> {
    const { entries } = this;
    const owned = new Float64Array(this.names.length);
    for (let at = 0; at < entries.length; at += 2) {
      // From after the point before up to this one; the first point also has what lies after the last.
      const before = at === 0 ? (entries[entries.length - 2] as number) - 2 ** 32 : (entries[at - 2] as number);
      const owner = entries[at + 1] as number;
      owned[owner] = (owned[owner] as number) + (entries[at] as number) - before;
    }
    const shareOf = (nodeId: string) => (owned[(this.nodes.get(nodeId) as RingNode).at] as number) / 2 ** 32;
    return new Map([...this.nodes.keys()].sort(compareIds).map((nodeId) => [nodeId, shareOf(nodeId)]));
  }

  /** Where the key lies on the circle, from 0 to below 1. */
  placeOf(key: string): number {
    return this.hashOf(key) / 2 ** 32;
  }

  /** The node that a key at this place would belong to; undefined without nodes. */
  ownerAt(place: number): string | undefined {
    return this.ownerByPoints(Math.floor(place * 2 ** 32));
  }

  private hashOf(key: string): number {
    return murmur3(key, this.keySeed);
  }

  private ownerByPoints(hash: number): string | undefined {
    if (--this.lookupsToTable === 0) this.buildTable();
    const { entries } = this;
    return entries.length === 0 ? undefined : this.names[entries[this.successor(hash) + 1] as number];
  }

  /** By itself, as V8 inlines `owner` with all that it calls only while that is short. */
  private buildTable(): void {
    this.table = ownerTable(this.entries, this.names.length);
  }

  /** Index of the first point at or after the hash, around the circle. */
  private successor(hash: number): number {
    const { entries } = this;
    let at = this.starts[hash >>> this.lowBits] as number;
    while (at < entries.length && (entries[at] as number) < hash) at += 2;
    return at === entries.length ? 0 : at;
  }

  /** Index of the first point at or after this one, not before `from`; the length when there is none. */
  private indexOf(point: number, from: number): number {
    const { entries } = this;
    let at = Math.max(from, this.starts[point >>> this.lowBits] as number);
    while (at < entries.length && (entries[at] as number) < point) at += 2;
    return at;
  }

  private nextWalk(): number {
    this.walk += 1;
    if (this.walk > 0xffff_ffff) {
      this.visited.fill(0);
      this.walk = 1;
    }
    return this.walk;
  }

  private admit(nodeId: string, weight: number): RingNode {
    assert(weight > 0 && weight <= MAX_WEIGHT, 'weight in range', () => `${nodeId}: ${weight}`);
    assert(!this.nodes.has(nodeId), 'a node is on the ring once', () => nodeId);
    const at = this.freePlaces.pop() ?? this.names.length;
    const node = { nodeId, weight, at, points: this.pointsOf(nodeId, weight) };
    this.names[at] = nodeId;
    this.nodes.set(nodeId, node);
    if (at >= this.visited.length) {
      const visited = new Uint32Array(Math.max(16, 2 * (at + 1)));
      visited.set(this.visited);
      this.visited = visited;
    }
    return node;
  }

  /** The first points are the same at any weight, so that a change of weight moves its difference alone. */
  private pointsOf(nodeId: string, weight: number): Uint32Array {
    const { virtualNodes, seed } = this.options;
    const points = new Uint32Array(Math.max(1, Math.round(virtualNodes * weight)));
    // Seeds of consecutive virtual nodes are spread: the family of functions is better for it.
    for (let at = 0; at < points.length; at += 1) points[at] = murmur3(nodeId, seed + Math.imul(at + 1, 0x9e3779b1));
    return points.sort();
  }

  /** All at once: sorting beats merging one by one. */
  private build(nodes: readonly WeightedNode[]): void {
    const admitted = nodes.map(({ nodeId, weight }) => this.admit(nodeId, weight));
    admitted.sort((left, right) => compareIds(left.nodeId, right.nodeId));
    this.take(sortedEntries(admitted));
  }

  private merge(node: RingNode): void {
    const { entries, names } = this;
    const copy = new BlockCopy(entries, this.roomFor(entries.length + 2 * node.points.length));
    let at = 0;
    for (const point of node.points) {
      at = this.indexOf(point, at);
      while (entries[at] === point && (names[entries[at + 1] as number] as string) < node.nodeId) at += 2;
      copy.upTo(at);
      copy.insert(point, node.at);
    }
    copy.upTo(entries.length);
    this.take(copy.entries, node.points, 2);
  }

  /** Where the next entries go: into the place of those before the last change. Fresh memory would cost more than what is copied into it. */
  private roomFor(length: number): Uint32Array {
    const { spare } = this;
    if (spare.length >= length) return spare.subarray(0, length);
    return new Uint32Array(length + (length >>> 3)).subarray(0, length);
  }

  /** `changed`: points that are there since the last entries, or no longer, and what each adds to the indices behind it. */
  private take(entries: Uint32Array, changed?: Uint32Array, step = 0): void {
    this.spare = new Uint32Array(this.entries.buffer);
    this.entries = entries;
    this.table = NO_TABLE;
    const count = entries.length / 2;
    // A table pays for itself by about as many lookups as there are points. A ring that changes all the time has none.
    this.lookupsToTable = count;
    // One to two buckets for each point, and two at least.
    const bits = Math.min(24, 32 - Math.clz32(Math.max(2, count) - 1));
    if (this.lowBits === 32 - bits && changed !== undefined) {
      shiftStarts(this.starts, this.lowBits, changed, step);
      return;
    }
    this.lowBits = 32 - bits;
    this.starts = startsOf(entries, this.lowBits);
  }
}
