import { compareBallots } from './ballot.js';
import { NOOP } from './entry.js';
import type { AcceptedEntry, Slot, SlotEntry } from './types.js';

/** Describes the group whose state a new group starts from, after a recovery or a restore. */
export interface FormerGroup {
  readonly clusterId: string;
  /** The ids of the even older clusters from which the former group was itself restored or recovered, newest first. */
  readonly formerClusterIds: readonly string[];
  /** The last log slot that is included in the state that the new group takes over. */
  readonly slot: Slot;
  /** The wall-clock time, in Unix milliseconds, of the state that the new group takes over. */
  readonly atMs: number;
}

/**
 * The identity of a group of coordinators. A group that is restored from a backup gets a new identity, so that it can't
 * be confused with the original.
 */
export interface Succession {
  readonly clusterId: string;
  /**
   * The ids of the clusters that this group replaced through a restore or recovery, newest first. If a member of one of
   * those clusters comes back, it must stop.
   */
  readonly formerClusterIds: readonly string[];
  /** The slot number at which this group's log starts. Job ids and fencing tokens are derived from slots. */
  readonly base: Slot;
}

/** An upper bound on the sustained rate at which a group uses slots. */
const SLOTS_PER_SECOND = 65_536;
/**
 * A safety margin, in slots, that is added when estimating how many slots the former group may have used. It equals
 * hours of heavy load.
 */
const SPARE_SLOTS = 2 ** 22;

/** How many former cluster ids a group remembers. */
const MAX_FORMER_GROUPS = 16;

/**
 * Returns the first log slot for a group that starts at the Unix time `wallMs`. The result grows faster with time than
 * any group uses slots, so no earlier group can have reached it.
 */
export function baseAt(wallMs: number): Slot {
  return Math.floor((wallMs / 1_000) * SLOTS_PER_SECOND);
}

/**
 * Returns the first log slot for a group that is restored or recovered from another group's state. The result grows
 * with the wall-clock time. So if the same backup is restored twice, the second restored group uses higher slots than
 * the first.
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
 * Returns the entries after `appliedSlot` that a group must apply when it is recovered from a few surviving members.
 * `logs` holds each survivor's accepted entries.
 *
 * Every slot that any survivor accepted is included, because a client may have received an acknowledgement for it. If
 * the survivors disagree on a slot, the entry with the highest ballot wins: if any of their entries was chosen, that
 * one has the same value (invariant I4). A slot that no survivor has becomes a no-op.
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
