import { compareBallots } from './ballot.js';
import { NOOP } from './entry.js';
import type { AcceptedEntry, Slot, SlotEntry } from './types.js';

/** Describes the group whose state a new group starts from, after a recovery or a restore. */
export interface FormerGroup {
  readonly clusterId: string;
  /** The ids of the clusters that the former group had replaced, newest first. */
  readonly formerClusterIds: readonly string[];
  /** The slot of the inherited state. */
  readonly slot: Slot;
  /** The wall-clock time of the inherited state. */
  readonly atMs: number;
}

/** The identity that distinguishes a group from all others, including the groups that it was restored from. */
export interface Succession {
  readonly clusterId: string;
  /** The ids of the replaced clusters, newest first. Their members must stop if they come back. */
  readonly formerClusterIds: readonly string[];
  /** The slot number at which this group's log starts. Job ids and fencing tokens are derived from slots. */
  readonly base: Slot;
}

/** An upper bound on the sustained rate at which a group uses slots. */
const SLOTS_PER_SECOND = 65_536;
/** A margin for slots that the former group may have used beyond the clock-based estimate: hours of heavy load. */
const SPARE_SLOTS = 2 ** 22;

/** How many former cluster ids a group remembers. */
const MAX_FORMER_GROUPS = 16;

/** Returns the base slot for a group that starts at `wallMs`, above any slot that an earlier group can have used. */
export function baseAt(wallMs: number): Slot {
  return Math.floor((wallMs / 1_000) * SLOTS_PER_SECOND);
}

/**
 * Returns the slot number at which to start the log of a group that continues from another group's state. The result
 * grows with time, so if one backup is restored twice, the second group gets higher slots than the first.
 */
function baseAfter(former: Pick<FormerGroup, 'slot' | 'atMs'>, wallMs: number): Slot {
  const sinceMs = Math.max(0, wallMs - former.atMs);
  return Math.max(baseAt(wallMs), former.slot + SPARE_SLOTS + baseAt(sinceMs));
}

/** Creates the identity of a group that continues from the state of `former`. `newId` must be an unused cluster id. */
export function succeed(former: FormerGroup, newId: string, wallMs: number): Succession {
  const formerClusterIds = [former.clusterId, ...former.formerClusterIds].slice(0, MAX_FORMER_GROUPS);
  return { clusterId: newId, formerClusterIds, base: baseAfter(former, wallMs) };
}

/**
 * Returns the entries that a recovered group applies after `appliedSlot`: everything that the survivors accepted,
 * because any of it may have been acknowledged. For each slot the highest ballot wins, since it has the chosen value if
 * any of them does (I4). A slot without a value becomes a no-op. `logs` has each survivor's accepted entries.
 */
export function survivingEntries(appliedSlot: Slot, logs: readonly (readonly AcceptedEntry[])[]): readonly SlotEntry[] {
  const highest = new Map<Slot, AcceptedEntry>();
  let lastSlot = appliedSlot;
  for (const log of logs) {
    for (const accepted of log) {
      const { slot, ballot } = accepted;
      const known = highest.get(slot);
      if (known === undefined || compareBallots(ballot, known.ballot) > 0) highest.set(slot, accepted);
      lastSlot = Math.max(lastSlot, slot);
    }
  }
  const entries: SlotEntry[] = [];
  for (let slot = appliedSlot + 1; slot <= lastSlot; slot += 1) {
    entries.push({ slot, entry: highest.get(slot)?.entry ?? NOOP });
  }
  return entries;
}
