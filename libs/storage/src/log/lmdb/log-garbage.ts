import type { Slot } from '@synod/consensus';
import { uint64Key } from '../../bytes.js';
import type { Tree } from '../../lmdb-environment.js';
import type { LogEnvironment } from './lmdb-log-open.js';
import { firstBlockAbove, firstSlotOf } from './slot-digest.js';

/**
 * The most trimmed log entries that one database commit deletes. A higher value would delay the log appends in the same
 * commit. A lower value would need more commits, and so more disk flushes.
 */
const ENTRIES_PER_COMMIT = 2_000;
const DIGESTS_PER_COMMIT = 256;

/** Keys to delete in one commit. */
export interface GarbageKeys {
  readonly entries: readonly Buffer[];
  readonly digests: readonly Buffer[];
  /** True if more keys may be left to delete. */
  readonly isMore: boolean;
}

const NONE: GarbageKeys = { entries: [], digests: [], isMore: false };

/**
 * Finds the database keys of old log entries that are no longer needed, so that they can be deleted. Entries are
 * deleted in blocks of 128 slots, once the whole block is unneeded. Progress is not stored: after a restart, the lowest
 * keys in the database show where to continue.
 */
export class LogGarbage {
  /**
   * The index of the first block of 128 log slots that may still have keys to delete. This value isn't stored on disk,
   * so it starts at 0 in each process.
   */
  #cleanBelow = 0;

  constructor(private readonly environment: LogEnvironment) {}

  /**
   * Returns the keys that the next database commit should delete. Call it once per commit, while no other commit runs.
   */
  next(trimmedThroughSlot: Slot): GarbageKeys {
    const block = firstBlockAbove(trimmedThroughSlot);
    if (block <= this.#cleanBelow) return NONE;
    const { trees } = this.environment;
    const entries = keysBelow(trees.entries, firstSlotOf(block), ENTRIES_PER_COMMIT);
    const digests = keysBelow(trees.digests, block, DIGESTS_PER_COMMIT);
    const isMore = entries.length === ENTRIES_PER_COMMIT || digests.length === DIGESTS_PER_COMMIT;
    if (!isMore) this.#cleanBelow = block;
    return { entries, digests, isMore };
  }
}

function keysBelow(tree: Tree, end: number, limit: number): Buffer[] {
  // Copy the keys, because LMDB's iterator may reuse its buffer.
  return [...tree.getKeys({ start: uint64Key(0), end: uint64Key(end), limit })].map((key) => Buffer.from(key));
}
