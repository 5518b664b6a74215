import { assert } from '@synod/base';
import { murmur3, murmur3Signed } from './murmur3.js';
import { NO_TABLE, ownerTable, placeIn } from './owner-table.js';
import type { OwnerTable } from './owner-table.js';
import { BlockCopy, lowerBound, shiftStarts, sortedEntries, startsOf } from './ring-entries.js';
import type { PlacedPoints } from './ring-entries.js';

/** A node with its weight: its share of the keys relative to others. */
export interface WeightedNode {
  readonly nodeId: string;
  /** The node's relative share of the keys: above 0 and at most 1,000, usually 1. */
  readonly weight: number;
}

const MAX_WEIGHT = 1_000;
/** How many nodes get their points between two pauses of `Ring.inSteps`. */
const NODES_PER_STEP = 50;

export interface RingOptions {
  /**
   * How many points on the ring a node of weight 1 gets, from 1 to 4,096. More points spread the keys more evenly. With
   * the default of 128, a node's share of the keys has a standard deviation of 9 %. Four times as many points halve the
   * deviation, but cost four times the memory and update time.
   */
  readonly virtualNodes: number;
  /**
   * The seed of the ring's hash function. Any value works, but all processes of a cluster must use the same one.
   * Default 0.
   */
  readonly seed: number;
}

const DEFAULT_RING_OPTIONS: RingOptions = { virtualNodes: 128, seed: 0 };

/**
 * XORed into the hash seed when a key is hashed, so that keys and node ids hash differently. Otherwise a key that
 * equals a node's id could land exactly on one of that node's points.
 */
const KEY_SEED = 0x7f4a7c15;

/** Compares ids by UTF-16 code units, which gives the same total order on every machine. Used to break all ties. */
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
 * Each node has points on a circle of 2^32 positions. A key belongs to the node that owns the first point at or after
 * the key's hash. So when a node joins or leaves, only the keys that it gains or loses move. Equal points are ordered
 * by node id.
 *
 * The points are kept sorted in a typed array. An index maps the upper bits of a hash to the first point with those
 * bits. A lookup starts there and scans one more point on average, which is faster than a binary search. Adding or
 * removing a node copies the array once and updates the index. That takes a few tenths of a millisecond at 128,000
 * points.
 */
export class Ring {
  private readonly options: RingOptions;
  private readonly keySeed: number;
  private readonly nodes = new Map<string, RingNode>();
  /**
   * Maps a node's numeric index to its id. An unused index holds undefined, and is listed in `freePlaces` for reuse.
   */
  private readonly names: (string | undefined)[] = [];
  private readonly freePlaces: number[] = [];
  /**
   * The ring's points, as a flat array of pairs sorted by hash: `[hash, nodeIndex, hash, nodeIndex, …]`. Storing each
   * hash next to its node lets a lookup read just one cache line.
   */
  private entries: Uint32Array = new Uint32Array(0);
  /**
   * The array that was `entries` before the last change to the ring. The next change reuses its memory, to avoid an
   * allocation.
   */
  private spare: Uint32Array = new Uint32Array(0);
  /**
   * An index that speeds up searches in `entries`. Hashes are grouped into buckets by their upper bits. For each
   * bucket, this array holds the offset in `entries` of the first point in that bucket or a later one.
   */
  private starts: Uint32Array = new Uint32Array(2);
  /** The number of low bits to drop from a hash to get its bucket. `hash >>> lowBits` is an index into `starts`. */
  private lowBits = 31;
  private table: OwnerTable = NO_TABLE;
  /**
   * How many more key lookups must happen before `table` is built. That table makes lookups faster, but is expensive to
   * build. The count is zero or less once the table exists.
   */
  private lookupsToTable = 0;
  /**
   * Lets a search around the ring skip nodes that it has already seen. Each search has a serial number (`walk`). For
   * each node index, this array holds the number of the last search that saw the node.
   */
  private visited: Uint32Array = new Uint32Array(0);
  private walk = 0;

  constructor(options: Partial<RingOptions> = {}, nodes: readonly WeightedNode[] = []) {
    this.options = { ...DEFAULT_RING_OPTIONS, ...options };
    const { virtualNodes } = this.options;
    assert(Number.isInteger(virtualNodes) && virtualNodes >= 1 && virtualNodes <= 4_096, 'virtualNodes in range');
    assert(Number.isInteger(this.options.seed), 'seed is an integer');
    this.keySeed = this.options.seed ^ KEY_SEED;
    this.build(nodes.map(({ nodeId, weight }) => this.admit(nodeId, weight)));
  }

  /** Builds the same ring as the constructor, but yields where the caller can pause. */
  static *inSteps(options: Partial<RingOptions>, nodes: readonly WeightedNode[]): Generator<void, Ring> {
    const ring = new Ring(options);
    const admitted: RingNode[] = [];
    for (const { nodeId, weight } of nodes) {
      admitted.push(ring.admit(nodeId, weight));
      if (admitted.length % NODES_PER_STEP === 0) yield;
    }
    ring.build(admitted);
    return ring;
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

  /** Removes a node. Returns false if it wasn't on the ring. */
  remove(nodeId: string): boolean {
    const node = this.nodes.get(nodeId);
    if (node === undefined) return false;
    const { entries } = this;
    const left = entries.length - 2 * node.points.length;
    const copy = new BlockCopy(entries, this.roomFor(left));
    let at = 0;
    let previous = -1;
    for (const point of node.points) {
      // Find this node's entry for `point`. Another node may have a point with the same value, so check the entry's
      // node too. This node may also have the same point twice. In that case, continue after the entry found in the
      // previous iteration.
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

  /** Returns the id of the node that owns the key, or undefined if the ring has no nodes. */
  owner(key: string): string | undefined {
    const hash = murmur3Signed(key, this.keySeed);
    const place = placeIn(this.table, hash);
    return place < 0 ? this.ownerByPoints(hash >>> 0) : this.names[place];
  }

  /**
   * Returns up to `count` distinct nodes in the order in which they would take the key: first its owner, then the
   * following nodes around the ring. Asking for more nodes never changes the order of the first ones.
   */
  preferenceList(key: string, count: number): readonly string[] {
    const preferred: string[] = [];
    if (count <= 0) return preferred;
    this.firstAccepted(key, (nodeId) => preferred.push(nodeId) >= count);
    return preferred;
  }

  /**
   * Walks around the ring from the key's position, and returns the first node for which `accepts` is true, or
   * undefined. Tests each node at most once.
   */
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
   * Returns whichever of `nodeIds` is reached first when walking around the ring from the key's position. Returns
   * undefined if none of them is on the ring. The cost depends only on the number of `nodeIds`, so this is faster than
   * `firstAccepted` when only a few of many nodes are candidates.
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

  /** Returns each node's fraction of the key space, from 0 to 1, sorted by node id. Scans the whole ring. */
  shares(): ReadonlyMap<string, number> {
    const { entries } = this;
    const owned = new Float64Array(this.names.length);
    for (let at = 0; at < entries.length; at += 2) {
      // Each point owns the part of the circle between the previous point and itself. For the first point, the previous
      // point is the last one, a full circle earlier.
      const before = at === 0 ? (entries[entries.length - 2] as number) - 2 ** 32 : (entries[at - 2] as number);
      const owner = entries[at + 1] as number;
      owned[owner] = (owned[owner] as number) + (entries[at] as number) - before;
    }
    const shareOf = (nodeId: string) => (owned[(this.nodes.get(nodeId) as RingNode).at] as number) / 2 ** 32;
    return new Map([...this.nodes.keys()].sort(compareIds).map((nodeId) => [nodeId, shareOf(nodeId)]));
  }

  /** Returns the key's position on the hash ring, as a fraction that is at least 0 and less than 1. */
  placeOf(key: string): number {
    return this.hashOf(key) / 2 ** 32;
  }

  /** Returns the owner of a position on the circle, as given by `placeOf`; undefined if the ring is empty. */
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

  /**
   * Builds the table for fast lookups. This is a separate method to keep its caller short, because V8 inlines only
   * short functions.
   */
  private buildTable(): void {
    this.table = ownerTable(this.entries, this.names.length);
  }

  /**
   * Returns the offset in `entries` of the first ring point at or after `hash`. Past the last point, it wraps around to
   * the first.
   */
  private successor(hash: number): number {
    const { entries } = this;
    let at = this.starts[hash >>> this.lowBits] as number;
    while (at < entries.length && (entries[at] as number) < hash) at += 2;
    return at === entries.length ? 0 : at;
  }

  /**
   * Returns the offset in `entries` of the first ring point whose hash value is at least `point`. The search starts at
   * the offset `from`. Returns the array's length if there is no such point.
   */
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

  /**
   * Computes a node's points on the ring. The points come from a fixed sequence for that node, and the weight only
   * decides how many are used. Changing the weight therefore adds or removes some points, and leaves the others in
   * place.
   */
  private pointsOf(nodeId: string, weight: number): Uint32Array {
    const { virtualNodes, seed } = this.options;
    const points = new Uint32Array(Math.max(1, Math.round(virtualNodes * weight)));
    // Compute each point by hashing the node's id with a different seed. Multiplying the point's number by a large
    // constant puts the seeds far apart, which makes the hashes more independent.
    for (let at = 0; at < points.length; at += 1) points[at] = murmur3(nodeId, seed + Math.imul(at + 1, 0x9e3779b1));
    return points.sort();
  }

  /** Adds all initial nodes at once, because one sort is faster than merging them one by one. */
  private build(admitted: RingNode[]): void {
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

  /**
   * Returns an array of this length to hold the ring's new entries. It reuses the `spare` array if that is large
   * enough, because allocating is slow.
   */
  private roomFor(length: number): Uint32Array {
    const { spare } = this;
    if (spare.length >= length) return spare.subarray(0, length);
    return new Uint32Array(length + (length >>> 3)).subarray(0, length);
  }

  /**
   * Replaces the ring's `entries` array, and updates `starts`, the search index for that array. `changed` lists the
   * ring points that were added or removed. Each point takes two array elements, so `step` is 2 for added points and -2
   * for removed ones.
   */
  private take(entries: Uint32Array, changed?: Uint32Array, step = 0): void {
    this.spare = new Uint32Array(this.entries.buffer);
    this.entries = entries;
    this.table = NO_TABLE;
    const count = entries.length / 2;
    // Delay building the fast lookup table until there have been as many lookups as the ring has points. The table is
    // expensive to build, and pays off only after about that many lookups. A ring that changes constantly thus never
    // builds it.
    this.lookupsToTable = count;
    // Choose how many upper bits of a hash select its bucket in `starts`. Aim for one to two buckets per point.
    const bits = Math.min(24, 32 - Math.clz32(Math.max(2, count) - 1));
    if (this.lowBits === 32 - bits && changed !== undefined) {
      shiftStarts(this.starts, this.lowBits, changed, step);
      return;
    }
    this.lowBits = 32 - bits;
    this.starts = startsOf(entries, this.lowBits);
  }
}
