import { assert } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { uint64Key } from '../../bytes.js';
import type { EncodedEntry } from '../entry-record.js';
import type { LogScan } from './log-scan.js';
import { getBytes } from '../../lmdb-environment.js';
import type { Tree } from '../../lmdb-environment.js';
import { blockOf, firstBlockAbove, lastBlockThrough, SlotDigest } from './slot-digest.js';

/**
 * How many digests are cached. A digest lists the checksums of one block of log slots. A small cache is enough: appends
 * go to the latest blocks, and a new leader rewrites only a limited window of earlier slots.
 */
const MAX_CACHED = 64;

interface Known {
  readonly digest: SlotDigest;
  /** The checksum of this digest as it was last encoded for writing to disk. Undefined for a new digest. */
  checksum: number | undefined;
}

/** The log slots that are still stored: those above `trimmedThroughSlot`, up to and including `lastSlot`. */
export interface LogRange {
  readonly trimmedThroughSlot: Slot;
  readonly lastSlot: Slot;
}

export interface DigestUpdate {
  /**
   * The changed digests (checksum lists, one per block of log slots), encoded for storage. Write them in the same
   * transaction as the log entries.
   */
  readonly records: readonly (readonly [block: number, bytes: Buffer])[];
  /** The sum of all digest checksums after the update. */
  readonly sum: number;
}

/**
 * Keeps the log's digests, and the sum of their checksums, up to date at a constant cost per append. A digest lists the
 * checksums of the entries in one block of slots, so that a missing entry can be detected.
 */
export class DigestLedger {
  readonly #known = new Map<number, Known>();
  readonly #tree: Tree;
  /**
   * The digests (checksum lists for blocks of log slots) that were repaired when the log was opened. The first commit
   * writes them to disk.
   */
  #repaired: ReadonlyMap<number, SlotDigest>;
  #sum: number;

  constructor(tree: Tree, scan: LogScan) {
    this.#tree = tree;
    this.#sum = scan.digestSum;
    this.#repaired = scan.repaired;
    for (const [block, digest] of scan.repaired) {
      this.#known.set(block, { digest, checksum: digest.encode().readUInt32BE(0) });
    }
  }

  /**
   * Computes the digests (checksum lists, one per block of slots) that a commit must write along with `entries`. Call
   * it once per commit, while no other commit runs. `before` and `after` are the log's range of slots before and after
   * the commit, and `entries` must lie in `after`. A block that the log skips entirely gets a digest that lists every
   * slot as empty. Trimmed blocks get no digest.
   */
  update(entries: ReadonlyMap<Slot, EncodedEntry>, before: LogRange, after: LogRange): DigestUpdate {
    const firstBlock = firstBlockAbove(after.trimmedThroughSlot);
    this.#forgetBelow(firstBlock, before);
    const touched = new Set([...this.#repaired.keys()].filter((block) => block >= firstBlock));
    this.#repaired = new Map();
    const firstNew = Math.max(firstBlock, lastBlockThrough(before.lastSlot) + 1);
    for (let block = firstNew; block <= lastBlockThrough(after.lastSlot); block++) {
      this.#known.set(block, { digest: new SlotDigest(block), checksum: undefined });
      touched.add(block);
    }
    for (const [slot, entry] of entries) {
      const block = blockOf(slot);
      this.#find(block).digest.hold(slot, entry.checksum);
      touched.add(block);
    }
    return { records: [...touched].map((block) => this.#encode(block)), sum: this.#sum };
  }

  /**
   * Removes the blocks below `firstBlock`, which were deleted from the log, from the running sum of checksums. If at
   * most half of the blocks were deleted, their checksums are subtracted. Otherwise the sum is recomputed from the
   * remaining blocks. Either way, at most half of the blocks are read.
   */
  #forgetBelow(firstBlock: number, before: LogRange): void {
    const oldest = firstBlockAbove(before.trimmedThroughSlot);
    if (firstBlock <= oldest) return;
    const newest = lastBlockThrough(before.lastSlot);
    const removed = this.#sumOf(oldest, Math.min(firstBlock - 1, newest), newest - oldest + 1);
    if (removed === undefined) this.#sum = this.#sumOf(firstBlock, newest, Infinity) ?? 0;
    else this.#sum = (this.#sum - removed) >>> 0;
    for (const block of [...this.#known.keys()]) if (block < firstBlock) this.#known.delete(block);
  }

  /**
   * Sums the checksums of the digests of blocks `first` through `last`. `all` is the total number of blocks in the log.
   * Returns undefined if the range covers more than half of all blocks. It is then cheaper for the caller to sum the
   * blocks outside the range.
   */
  #sumOf(first: number, last: number, all: number): number | undefined {
    if (last - first + 1 > all / 2) return undefined;
    let sum = 0;
    for (let block = first; block <= last; block++) sum = (sum + (this.#peek(block).checksum ?? 0)) >>> 0;
    return sum;
  }

  /**
   * Shrinks the cache of digests (checksum lists for blocks of log slots) to its size limit. An evicted digest is read
   * from disk again when needed, so call this only after the commit has written the changed digests.
   */
  evict(): void {
    for (const block of this.#known.keys()) {
      if (this.#known.size <= MAX_CACHED) return;
      this.#known.delete(block);
    }
  }

  #encode(block: number): readonly [number, Buffer] {
    const known = this.#find(block);
    const bytes = known.digest.encode();
    const checksum = bytes.readUInt32BE(0);
    this.#sum = (this.#sum - (known.checksum ?? 0) + checksum) >>> 0;
    known.checksum = checksum;
    return [block, bytes];
  }

  #find(block: number): Known {
    const known = this.#known.get(block);
    if (known !== undefined) {
      this.#known.delete(block);
      this.#known.set(block, known);
      return known;
    }
    const loaded = this.#load(block);
    this.#known.set(block, loaded);
    return loaded;
  }

  /** Returns the digest (list of entry checksums) of a block of log slots, without adding it to the cache. */
  #peek(block: number): Known {
    return this.#known.get(block) ?? this.#load(block);
  }

  #load(block: number): Known {
    const bytes = getBytes(this.#tree, uint64Key(block));
    const digest = SlotDigest.decode(bytes, block);
    assert(bytes !== undefined && digest !== undefined, 'a digest that was intact at opening can be read', () =>
      String(block),
    );
    return { digest, checksum: bytes.readUInt32BE(0) };
  }
}
