import { commandsOf, ZERO_BALLOT } from '@synod/consensus';
import type { AcceptedEntry, Ballot, DurableState, Entry, LogWrite, NodeId, Slot, SlotEntry } from '@synod/consensus';

/** The durable content of a node's log, which survives a crash. */
export class DurableLog {
  promised: Ballot = ZERO_BALLOT;
  chosenThroughSlot: Slot;
  trimmedThroughSlot: Slot;
  /**
   * The log's entries, by slot. A damaged entry stays in this map so that the simulation's checks can still read it.
   * Its slot is also listed in `damaged`.
   */
  readonly accepted = new Map<Slot, AcceptedEntry>();
  /**
   * Slots whose record exists but can't be read. Such a slot may hold an accepted value, so it must be treated as
   * unknown, never as empty (pitfall P14).
   */
  readonly damaged = new Set<Slot>();
  /**
   * The log slots whose records the simulated node knows to be damaged. It finds them at startup, or when it reads the
   * log for a peer.
   */
  readonly foundDamaged = new Set<Slot>();
  readonly peers = new Map<NodeId, string>();
  /** The number of damaged records that have been rewritten. */
  repaired = 0;

  /** `base` is the slot number at which the log starts: the first entry goes into the slot after it. */
  constructor(private readonly base: Slot = 0) {
    this.chosenThroughSlot = base;
    this.trimmedThroughSlot = base;
  }

  /**
   * Stores a write. Returns a function that undoes it, to simulate a power cut on a disk that acknowledged the write
   * before it was durable.
   */
  store(write: LogWrite): () => void {
    switch (write.kind) {
      case 'promised': {
        const { promised } = this;
        this.promised = write.ballot;
        return () => (this.promised = promised);
      }
      case 'accepted':
        return this.storeAccepted(write.accepted);
      case 'trimmed':
        return this.storeTrimmed(write.throughSlot);
      case 'peer':
        this.peers.set(write.nodeId, write.storageId);
        return () => this.peers.delete(write.nodeId);
      case 'heardFlushes':
        return () => undefined;
      case 'chosenThrough': {
        const { chosenThroughSlot } = this;
        this.chosenThroughSlot = write.slot;
        return () => (this.chosenThroughSlot = chosenThroughSlot);
      }
    }
  }

  /**
   * Reads the log at startup. `imageSlot` is the last log slot that the node's checkpoint includes. Returns the
   * replica's durable state, and the later entries, which must be applied on top of the checkpoint. The log may lack
   * entries at or below `imageSlot`. That happens if the node crashed right after installing a snapshot.
   */
  load(imageSlot: Slot): { readonly durable: DurableState; readonly replay: readonly SlotEntry[] } {
    const replay: SlotEntry[] = [];
    let chosenThroughSlot = imageSlot;
    if (this.trimmedThroughSlot <= imageSlot) {
      while (chosenThroughSlot < this.chosenThroughSlot) {
        const held = this.valid(chosenThroughSlot + 1);
        if (held === undefined) break;
        replay.push({ slot: held.slot, entry: held.entry });
        chosenThroughSlot = held.slot;
      }
    }
    const accepted = [...this.accepted.values()]
      .filter(({ slot }) => slot > chosenThroughSlot && !this.damaged.has(slot))
      .sort((left, right) => left.slot - right.slot);
    const damaged = [...this.damaged].sort((left, right) => left - right);
    for (const slot of damaged) this.foundDamaged.add(slot);
    const durable: DurableState = {
      promised: this.promised,
      chosenThroughSlot,
      imageSlot,
      logChosenThroughSlot: this.chosenThroughSlot,
      accepted,
      unknownSlots: damaged.filter((slot) => slot > chosenThroughSlot),
      damagedSlots: damaged.filter((slot) => slot <= chosenThroughSlot),
      trimmedThroughSlot: this.trimmedThroughSlot,
      peers: new Map(this.peers),
    };
    return { durable, replay };
  }

  /** Reads entries from `fromSlot` upward, and stops at the first missing or damaged record. */
  entries(fromSlot: Slot, throughSlot: Slot, maxBytes: number): ReadEntries {
    const entries: SlotEntry[] = [];
    let bytes = 0;
    for (let slot = fromSlot; slot <= throughSlot && bytes < maxBytes; slot += 1) {
      if (this.damaged.has(slot)) {
        this.foundDamaged.add(slot);
        return { entries, damagedSlot: slot };
      }
      const held = this.accepted.get(slot);
      if (held === undefined) break;
      entries.push({ slot, entry: held.entry });
      bytes += sizeOf(held.entry);
    }
    return { entries, damagedSlot: undefined };
  }

  /** Corrupts the record of a slot. Returns false if the slot has no record. */
  damage(slot: Slot): boolean {
    if (!this.accepted.has(slot)) return false;
    this.damaged.add(slot);
    return true;
  }

  /** Empties the log, as if the disk had been replaced. */
  lose(): void {
    this.promised = ZERO_BALLOT;
    this.chosenThroughSlot = this.base;
    this.trimmedThroughSlot = this.base;
    this.accepted.clear();
    this.damaged.clear();
    this.foundDamaged.clear();
    this.peers.clear();
  }

  private valid(slot: Slot): AcceptedEntry | undefined {
    return this.damaged.has(slot) ? undefined : this.accepted.get(slot);
  }

  private storeAccepted(accepted: AcceptedEntry): () => void {
    const { slot } = accepted;
    const before = this.accepted.get(slot);
    const wasDamaged = this.damaged.delete(slot);
    this.foundDamaged.delete(slot);
    if (wasDamaged) this.repaired += 1;
    this.accepted.set(slot, accepted);
    return () => {
      if (before === undefined) this.accepted.delete(slot);
      else this.accepted.set(slot, before);
      if (wasDamaged) this.damaged.add(slot);
    };
  }

  private storeTrimmed(throughSlot: Slot): () => void {
    const before = this.trimmedThroughSlot;
    this.trimmedThroughSlot = Math.max(before, throughSlot);
    const dropped: AcceptedEntry[] = [];
    for (const held of this.accepted.values()) {
      if (held.slot > throughSlot) continue;
      dropped.push(held);
      this.accepted.delete(held.slot);
      this.damaged.delete(held.slot);
      this.foundDamaged.delete(held.slot);
    }
    return () => {
      this.trimmedThroughSlot = before;
      for (const held of dropped) this.accepted.set(held.slot, held);
    };
  }
}

export interface ReadEntries {
  readonly entries: readonly SlotEntry[];
  /**
   * The log slot at which reading stopped because its record is damaged. Undefined if no damaged record was reached.
   */
  readonly damagedSlot: Slot | undefined;
}

function sizeOf(entry: Entry): number {
  return entry.kind === 'noop' ? 1 : commandsOf(entry).reduce((sum, { length }) => sum + length, 0);
}
