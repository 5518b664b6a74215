import { compareBallots } from '@synod/consensus';
import type { AcceptedEntry, Entry, Slot } from '@synod/consensus';
import { StorageError } from '@synod/storage';
import type { Survivor } from '../survivors.js';

/** The log of a stopped cluster, as far as the data directories of some of its members have it. */
export class MergedLog {
  /** The highest slot that any of the members has accepted. */
  readonly lastSlot: Slot;
  /** The highest slot that any of the members has trimmed. Some lower slots may be in the log of another member. */
  readonly trimmedThroughSlot: Slot;
  private readonly accepted = new Map<Slot, AcceptedEntry>();

  constructor(private readonly members: readonly Survivor[]) {
    this.lastSlot = Math.max(...members.map(({ found }) => found.lastSlot));
    this.trimmedThroughSlot = Math.max(...members.map(({ found }) => found.trimmedThroughSlot));
    for (const candidate of members.flatMap(({ found }) => found.accepted)) {
      const known = this.accepted.get(candidate.slot);
      if (known === undefined || compareBallots(candidate.ballot, known.ballot) > 0) {
        this.accepted.set(candidate.slot, candidate);
      }
    }
  }

  /**
   * Returns the entry that a member knows to be chosen, or else the one that was accepted with the highest ballot.
   * Undefined if no member has a readable entry in this slot.
   */
  entryAt(slot: Slot): Entry | undefined {
    for (const member of this.members) {
      const chosen = chosenAt(member, slot);
      if (chosen !== undefined) return chosen;
    }
    return this.accepted.get(slot)?.entry;
  }
}

function chosenAt({ log, found }: Survivor, slot: Slot): Entry | undefined {
  // After a snapshot, the log may hold entries below the checkpoint that were never chosen.
  if (slot > Math.min(found.chosenThroughSlot, found.logChosenThroughSlot ?? Infinity)) return undefined;
  try {
    return log.read(slot, slot, 0)[0]?.entry;
  } catch (error) {
    if (error instanceof StorageError && error.code === 'slotUnknown') return undefined;
    throw error;
  }
}
