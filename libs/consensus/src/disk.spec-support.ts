import { ZERO_BALLOT } from './ballot.js';
import { entrySizeBytes } from './entry.js';
import type { DurableState, LogWrite } from './io.js';
import type { AcceptedEntry, Ballot, Entry, NodeId, Slot, SlotEntry } from './types.js';

interface PendingPersist {
  readonly token: number;
  readonly writes: readonly LogWrite[];
}

/**
 * A checkpoint of the test state machine at a log slot. That machine's state is simply the list of all applied entries.
 */
export interface TestCheckpoint {
  readonly slot: Slot;
  readonly entries: readonly Entry[];
}

export const NO_CHECKPOINT: TestCheckpoint = { slot: 0, entries: [] };

/** A node's disk, with flushed and pending writes. The log and the checkpoint are flushed independently. */
export class TestDisk {
  promised: Ballot = ZERO_BALLOT;
  chosenThroughSlot: Slot = 0;
  readonly accepted = new Map<Slot, AcceptedEntry>();
  /** Slots whose record can't be read; writing a slot again repairs it. */
  readonly unknownSlots = new Set<Slot>();
  trimmedThroughSlot: Slot = 0;
  image: TestCheckpoint = NO_CHECKPOINT;
  readonly peers = new Map<NodeId, string>();
  /**
   * How many times the log was flushed. Peers compare this count to detect a disk that was replaced by an older copy.
   * Undefined turns that check off.
   */
  flushes: number | undefined;
  heardFlushes: ReadonlyMap<string, number> = new Map();
  pending: PendingPersist[] = [];

  apply(writes: readonly LogWrite[]): void {
    if (this.flushes !== undefined) this.flushes += 1;
    for (const write of writes) {
      if (write.kind === 'promised') this.promised = write.ballot;
      else if (write.kind === 'accepted') this.accept(write.accepted);
      else if (write.kind === 'trimmed') this.trim(write.throughSlot);
      else if (write.kind === 'peer') this.peers.set(write.nodeId, write.storageId);
      else if (write.kind === 'heardFlushes') this.heardFlushes = write.byStorageId;
      else this.chosenThroughSlot = write.slot;
    }
  }

  /**
   * The last log slot up to which a restarting node can rebuild its state from this disk. The node loads the
   * checkpoint, and then replays the following log entries that are chosen and readable.
   */
  get replayableThrough(): Slot {
    if (this.image.slot < this.trimmedThroughSlot) return this.image.slot;
    let slot = this.image.slot;
    while (slot < this.chosenThroughSlot && this.isReadable(slot + 1)) slot += 1;
    return slot;
  }

  load(): DurableState {
    const chosenThroughSlot = this.replayableThrough;
    const from = Math.max(chosenThroughSlot, this.trimmedThroughSlot);
    const damaged = [...this.unknownSlots].sort((left, right) => left - right);
    const accepted = [...this.accepted.values()]
      .filter(({ slot }) => slot > from && !this.unknownSlots.has(slot))
      .sort((left, right) => left.slot - right.slot);
    return {
      promised: this.promised,
      chosenThroughSlot,
      imageSlot: this.image.slot,
      logChosenThroughSlot: this.chosenThroughSlot,
      accepted,
      unknownSlots: damaged.filter((slot) => slot > from),
      damagedSlots: damaged.filter((slot) => slot > this.trimmedThroughSlot && slot <= from),
      trimmedThroughSlot: this.trimmedThroughSlot,
      peers: new Map(this.peers),
      flushes: this.flushes,
      heardFlushes: this.heardFlushes,
    };
  }

  /**
   * Reads log entries from this disk, to answer the replica's `loadEntries` request. Stops at the first damaged or
   * missing record.
   */
  entries(
    fromSlot: Slot,
    throughSlot: Slot,
    maxBytes: number,
  ): { entries: SlotEntry[]; damagedSlot: Slot | undefined } {
    const entries: SlotEntry[] = [];
    let bytes = 0;
    for (let slot = fromSlot; slot <= throughSlot && bytes < maxBytes; slot += 1) {
      if (slot <= this.trimmedThroughSlot) break;
      if (this.unknownSlots.has(slot)) return { entries, damagedSlot: entries.length === 0 ? slot : undefined };
      const held = this.accepted.get(slot);
      if (held === undefined) break;
      entries.push({ slot, entry: held.entry });
      bytes += entrySizeBytes(held.entry);
    }
    return { entries, damagedSlot: undefined };
  }

  private isReadable(slot: Slot): boolean {
    return this.accepted.has(slot) && !this.unknownSlots.has(slot);
  }

  private accept(accepted: AcceptedEntry): void {
    if (accepted.slot <= this.trimmedThroughSlot) throw new Error(`slot ${accepted.slot} is accepted below the trim`);
    this.accepted.set(accepted.slot, accepted);
    this.unknownSlots.delete(accepted.slot);
  }

  private trim(throughSlot: Slot): void {
    if (throughSlot > this.image.slot) throw new Error(`I7 trim ${throughSlot} above the image at ${this.image.slot}`);
    this.trimmedThroughSlot = Math.max(this.trimmedThroughSlot, throughSlot);
    for (const slot of [...this.accepted.keys()]) if (slot <= throughSlot) this.accepted.delete(slot);
    for (const slot of [...this.unknownSlots]) if (slot <= throughSlot) this.unknownSlots.delete(slot);
  }
}
