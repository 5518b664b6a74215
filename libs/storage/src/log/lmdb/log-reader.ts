import type { AcceptedEntry, Slot } from '@synod/consensus';
import { uint64Key } from '../../bytes.js';
import { decodeEntry } from '../entry-record.js';
import { getBytes, guarded } from '../../lmdb-environment.js';
import type { LogEnvironment } from './lmdb-log-open.js';
import type { SlotState } from '../recovery.js';
import { blockOf, SLOT_HELD, SLOT_HOLE, SlotDigest } from './slot-digest.js';

/**
 * Reads log entries from disk and verifies their checksums. The checksums of a block of consecutive slots are stored
 * together, in a "digest". The digest read last is cached. Callers pass `commitSequence`, a number that changes with
 * every commit, to invalidate that cache.
 */
export class LogReader {
  #last: { block: number; commitSequence: number; digest: SlotDigest | undefined } | undefined;

  constructor(
    private readonly directory: string,
    private readonly environment: LogEnvironment,
  ) {}

  /**
   * Returns the slot's entry, or undefined if the slot is empty. Returns 'unknown' if the entry or its checksum is
   * damaged.
   */
  slot(slot: Slot, commitSequence: number): AcceptedEntry | 'unknown' | undefined {
    const found = this.#trySlot(slot, commitSequence);
    if (found !== 'unknown') return found;
    // The read failed, but perhaps only because a concurrent commit changed the entry after its checksum was cached.
    // Clear the cache and try once more.
    this.#last = undefined;
    return this.#trySlot(slot, commitSequence);
  }

  /**
   * Returns whether the slot has an entry (`held`), has none (`hole`), or is damaged (`unknown`). This reads only the
   * summary of the slot's block, not the entry.
   */
  stateOf(slot: Slot, commitSequence: number): SlotState {
    const state = this.#digest(blockOf(slot), commitSequence)?.stateOf(slot);
    if (state === SLOT_HELD) return 'held';
    return state === SLOT_HOLE ? 'hole' : 'unknown';
  }

  #trySlot(slot: Slot, commitSequence: number): AcceptedEntry | 'unknown' | undefined {
    const digest = this.#digest(blockOf(slot), commitSequence);
    const state = this.stateOf(slot, commitSequence);
    if (digest === undefined || state === 'unknown') return 'unknown';
    if (state === 'hole') return undefined;
    const bytes = guarded(this.directory, () => getBytes(this.environment.trees.entries, uint64Key(slot)));
    return decodeEntry(bytes, slot, digest.checksumOf(slot)) ?? 'unknown';
  }

  /**
   * Reads from disk the stored checksums (the digest) of a block of slots. The copy that the log's writer keeps in
   * memory can't be used, because during a commit it describes entries that aren't on disk yet.
   */
  #digest(block: number, commitSequence: number): SlotDigest | undefined {
    if (this.#last?.block !== block || this.#last.commitSequence !== commitSequence) {
      const key = uint64Key(block);
      const bytes = guarded(this.directory, () => getBytes(this.environment.trees.digests, key));
      this.#last = { block, commitSequence, digest: SlotDigest.decode(bytes, block) };
    }
    return this.#last.digest;
  }
}
