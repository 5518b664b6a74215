import { SlidingWindow } from '@synod/base';
import type { AcceptedEntry, Ballot, Entry, Slot } from './types.js';

export interface HeldEntry extends AcceptedEntry {
  readonly sizeBytes: number;
  /** The sequence number of the disk write that stores this entry. The entry is durable once that write is flushed. */
  readonly token: number;
}

/**
 * The in-memory part of a replica's Paxos log. It holds every entry that is not yet applied. It also caches recently
 * applied entries, to send them to peers that lag slightly. Slots below `firstSlot` are not in memory, but may still
 * have entries on disk.
 */
export class EntryLog {
  private readonly held = new SlidingWindow<HeldEntry>();
  private highest: Slot;
  private lowest: Slot;
  private appliedThrough: Slot;
  private appliedBytes = 0;
  private pendingBytes = 0;

  /**
   * Creates an empty in-memory log that starts after `knownChosenSlot`, the last slot known to be chosen. That slot
   * normally equals `appliedSlot`. It is higher only if the replica has lost its checkpoint.
   */
  constructor(appliedSlot: Slot, knownChosenSlot: Slot = appliedSlot) {
    this.appliedThrough = appliedSlot;
    this.lowest = knownChosenSlot + 1;
    this.highest = knownChosenSlot;
  }

  /** The lowest slot still in memory. Lower slots were evicted or never loaded. */
  get firstSlot(): Slot {
    return this.lowest;
  }

  /** The highest slot for which this log has ever had an entry in memory. */
  get highestSlot(): Slot {
    return this.highest;
  }

  get cachedBytes(): number {
    return this.appliedBytes;
  }

  /** The total size of the entries that are not yet applied. These entries must stay in memory. */
  get unappliedBytes(): number {
    return this.pendingBytes;
  }

  get(slot: Slot): HeldEntry | undefined {
    return this.held.get(slot);
  }

  /** Stores an entry in memory, replacing the slot's previous entry. Does nothing for a slot below `firstSlot`. */
  put(slot: Slot, ballot: Ballot, entry: Entry, sizeBytes: number, token: number): void {
    if (slot < this.lowest) return;
    const addedBytes = sizeBytes - (this.held.get(slot)?.sizeBytes ?? 0);
    if (slot <= this.appliedThrough) this.appliedBytes += addedBytes;
    else this.pendingBytes += addedBytes;
    this.held.set(slot, { slot, ballot, entry, sizeBytes, token });
    if (slot > this.highest) this.highest = slot;
  }

  /** Records that the slot was applied. Its entry now counts as cached, so `evict` may drop it once it is on disk. */
  noteApplied(slot: Slot): void {
    this.appliedThrough = slot;
    const sizeBytes = this.held.get(slot)?.sizeBytes ?? 0;
    this.appliedBytes += sizeBytes;
    this.pendingBytes -= sizeBytes;
  }

  /**
   * Drops the oldest applied entries from memory, until the remaining applied entries take at most `maxCachedBytes`.
   * Stops early at an entry that is not on disk yet.
   */
  evict(maxCachedBytes: number, durableToken: number): void {
    while (this.appliedBytes > maxCachedBytes && this.lowest <= this.appliedThrough) {
      const oldest = this.held.get(this.lowest);
      if (oldest !== undefined) {
        if (oldest.token > durableToken) return;
        this.appliedBytes -= oldest.sizeBytes;
        this.held.delete(this.lowest);
      }
      this.lowest += 1;
    }
  }

  /**
   * Drops the entries up to and including `slot` from memory, after they were deleted from the log on disk. All of
   * those entries must already be applied.
   */
  trimThrough(slot: Slot): void {
    for (; this.lowest <= slot; this.lowest += 1) {
      this.appliedBytes -= this.held.get(this.lowest)?.sizeBytes ?? 0;
      this.held.delete(this.lowest);
    }
  }

  /**
   * Drops the entries up to and including `slot`, because an installed snapshot now covers those slots. The entries
   * can't stay in the cache: this replica accepted them, but other values may have been chosen for their slots.
   */
  restartAbove(slot: Slot): void {
    for (const { slot: old, sizeBytes } of [...this.held.values()]) {
      if (old > slot) continue;
      if (old <= this.appliedThrough) this.appliedBytes -= sizeBytes;
      else this.pendingBytes -= sizeBytes;
      this.held.delete(old);
    }
    this.appliedThrough = slot;
    this.lowest = slot + 1;
    this.highest = Math.max(this.highest, slot);
  }

  /** Returns the entries in memory from `fromSlot` on, in slot order. */
  entriesFrom(fromSlot: Slot): HeldEntry[] {
    return [...this.held.values()].filter(({ slot }) => slot >= fromSlot);
  }
}
