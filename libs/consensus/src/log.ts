import { SlidingWindow } from '@synod/base';
import type { AcceptedEntry, Ballot, Entry, Slot } from './types.js';

export interface HeldEntry extends AcceptedEntry {
  readonly sizeBytes: number;
  /** Identifies the disk write that stores the entry, to tell when the entry has been flushed. */
  readonly token: number;
}

/**
 * The in-memory part of an acceptor's log: all entries above the applied slot, and a cache of applied entries for peers
 * that lag slightly. A missing slot below `firstSlot` isn't empty; it just isn't in memory.
 */
export class EntryLog {
  private readonly held = new SlidingWindow<HeldEntry>();
  private highest: Slot;
  private lowest: Slot;
  private appliedThrough: Slot;
  private appliedBytes = 0;
  private pendingBytes = 0;

  /** `knownChosenSlot` is above `appliedSlot` only if the checkpoint was lost. No entries are held up to that slot. */
  constructor(appliedSlot: Slot, knownChosenSlot: Slot = appliedSlot) {
    this.appliedThrough = appliedSlot;
    this.lowest = knownChosenSlot + 1;
    this.highest = knownChosenSlot;
  }

  /** The lowest slot still in memory. Lower slots were evicted or never loaded. */
  get firstSlot(): Slot {
    return this.lowest;
  }

  /** Highest slot ever held. */
  get highestSlot(): Slot {
    return this.highest;
  }

  get cachedBytes(): number {
    return this.appliedBytes;
  }

  /** Total size of the entries above the applied slot, which can't be evicted. */
  get unappliedBytes(): number {
    return this.pendingBytes;
  }

  get(slot: Slot): HeldEntry | undefined {
    return this.held.get(slot);
  }

  /** Stores an entry in memory, replacing the slot's previous entry. Slots below the cache are ignored. */
  put(slot: Slot, ballot: Ballot, entry: Entry, sizeBytes: number, token: number): void {
    if (slot < this.lowest) return;
    const addedBytes = sizeBytes - (this.held.get(slot)?.sizeBytes ?? 0);
    if (slot <= this.appliedThrough) this.appliedBytes += addedBytes;
    else this.pendingBytes += addedBytes;
    this.held.set(slot, { slot, ballot, entry, sizeBytes, token });
    if (slot > this.highest) this.highest = slot;
  }

  /** Moves an applied slot into the cache, from which it may be evicted once it is durable. */
  noteApplied(slot: Slot): void {
    this.appliedThrough = slot;
    const sizeBytes = this.held.get(slot)?.sizeBytes ?? 0;
    this.appliedBytes += sizeBytes;
    this.pendingBytes -= sizeBytes;
  }

  /** Drops the oldest applied and durable entries until the cache fits. */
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

  /** Drops the entries through `slot` after the log on disk was trimmed. All of them must be applied. */
  trimThrough(slot: Slot): void {
    for (; this.lowest <= slot; this.lowest += 1) {
      this.appliedBytes -= this.held.get(this.lowest)?.sizeBytes ?? 0;
      this.held.delete(this.lowest);
    }
  }

  /**
   * Drops the entries through `slot` after a snapshot replaced them. They were accepted, but may not be the chosen
   * values.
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
