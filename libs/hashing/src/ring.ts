import { assert } from '@synod/base';
import { murmur3, murmur3Signed } from './murmur3.js';
import { NO_TABLE, ownerTable, placeIn } from './owner-table.js';
import type { OwnerTable } from './owner-table.js';
import { BlockCopy, lowerBound, shiftStarts, sortedEntries, startsOf } from './ring-entries.js';
import type { PlacedPoints } from './ring-entries.js';

/** A node with its weight: its share of the keys relative to others. */
export interface WeightedNode {
  readonly nodeId: string;
  /** Above 0 and at most 1,000; usually 1. */
  readonly weight: number;
}

const MAX_WEIGHT = 1_000;

export interface RingOptions {
  /**
   * The number of points for a node of weight 1, from 1 to 4,096. With the default of 128, shares have a standard
   * deviation of 1/sqrt(128) = 9 %. Four times as many points halve that, but cost four times the memory and update
   * time.
   */
  readonly virtualNodes: number;
  /** Selects one of many equally good rings. All processes of a cluster must use the same seed. Default 0. */
  readonly seed: number;
}

const DEFAULT_RING_OPTIONS: RingOptions = { virtualNodes: 128, seed: 0 };

/** Keys use a different seed than points, or a key equal to a node's id would land on that node's first point. */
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
 * Each node has points on a circle of 2^32 positions, and a key belongs to the node of the first point at or after its
 * hash. So when a node joins or leaves, only the keys that it gains or loses move. Equal points are ordered by node id.
 *
 * The points are sorted in typed arrays. They are spread evenly, so the upper bits of a hash nearly locate its
 * successor: a lookup starts at the first point with those bits and scans one more point on average, where a binary
 * search would touch seventeen memory locations. An update is one merge plus one pass over that index, which takes a
 * few tenths of a millisecond at 128,000 points.
 */
export class Ring {
  private readonly options: RingOptions;
  private readonly keySeed: number;
  private readonly nodes = new Map<string, RingNode>();
  /**
   * Node ids by place, which is a node's index in the ring's arrays. An unused place is undefined and listed in
   * `freePlaces`.
   */
  private readonly names: (string | undefined)[] = [];
  private readonly freePlaces: number[] = [];
  /** Pairs of point and node index, sorted by point. They are interleaved so that a lookup reads one cache line. */
  private entries: Uint32Array = new Uint32Array(0);
  /** The previous `entries` buffer, which the next change reuses. */
  private spare: Uint32Array = new Uint32Array(0);
  /** For each value of a hash's upper bits, the index in `entries` of the first point with these bits or higher. */
  private starts: Uint32Array = new Uint32Array(2);
  /** The number of hash bits below those that index `starts`. */
  private lowBits = 31;
  private table: OwnerTable = NO_TABLE;
  /**
   * How many more lookups must search the ring before the faster lookup table is built. Zero or less once it exists.
   */
  private lookupsToTable = 0;
  /**
   * For each node index, the number of the last search around the ring that visited the node, so that a search can skip
   * repeats.
   */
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
      // Several entries may have this point, so scan for this node's own. If the node has it twice, continue after the
      // first.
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
   * Returns up to `count` distinct nodes: the key's owner, then the successors that take over if earlier nodes can't. A
   * shorter list is always a prefix of a longer one.
   */
  preferenceList(key: string, count: number): readonly string[] {
    const preferred: string[] = [];
    if (count <= 0) return preferred;
    this.firstAccepted(key, (nodeId) => preferred.push(nodeId) >= count);
    return preferred;
  }

  /**
   * Returns the first node in the key's preference list for which `accepts` is true, or undefined. Tests each node at
   * most once.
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
   * Returns whichever of `nodeIds` comes first in the key's preference list, or undefined if none is on the ring. Its
   * cost depends only on the number of candidates, so it beats `firstAccepted` for a few nodes out of many.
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
      // A point owns the arc since the previous point. The first point's arc wraps around from the last.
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

  /** A separate method, because V8 inlines `owner` and its callees only while they are short. */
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

  /**
   * Returns the index of the first entry at or after `point`, starting at `from`; the array's length if there is none.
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
   * Computes a node's points. Every weight uses a prefix of the same sequence, so a weight change moves only the keys
   * of the added or removed points.
   */
  private pointsOf(nodeId: string, weight: number): Uint32Array {
    const { virtualNodes, seed } = this.options;
    const points = new Uint32Array(Math.max(1, Math.round(virtualNodes * weight)));
    // Spread the seeds of consecutive virtual nodes, which makes their hashes more independent.
    for (let at = 0; at < points.length; at += 1) points[at] = murmur3(nodeId, seed + Math.imul(at + 1, 0x9e3779b1));
    return points.sort();
  }

  /** Adds all initial nodes at once, because one sort is faster than merging them one by one. */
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

  /**
   * Returns a buffer for the next entries. It reuses the spare buffer if possible, because allocating costs more than
   * copying.
   */
  private roomFor(length: number): Uint32Array {
    const { spare } = this;
    if (spare.length >= length) return spare.subarray(0, length);
    return new Uint32Array(length + (length >>> 3)).subarray(0, length);
  }

  /**
   * Replaces the ring's entries and updates the bucket index. `changed` lists the points that were added or removed.
   * Each of them moves all later entries by `step` array positions.
   */
  private take(entries: Uint32Array, changed?: Uint32Array, step = 0): void {
    this.spare = new Uint32Array(this.entries.buffer);
    this.entries = entries;
    this.table = NO_TABLE;
    const count = entries.length / 2;
    // Building the lookup table pays off after about one lookup per point, so wait for that many. A ring that changes
    // constantly never builds the table.
    this.lookupsToTable = count;
    // Use one to two buckets per point, and at least two.
    const bits = Math.min(24, 32 - Math.clz32(Math.max(2, count) - 1));
    if (this.lowBits === 32 - bits && changed !== undefined) {
      shiftStarts(this.starts, this.lowBits, changed, step);
      return;
    }
    this.lowBits = 32 - bits;
    this.starts = startsOf(entries, this.lowBits);
  }
}
