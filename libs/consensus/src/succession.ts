import { compareBallots } from './ballot.js';
import { NOOP } from './entry.js';
import type { AcceptedEntry, Slot, SlotEntry } from './types.js';

/** Describes the group whose state a new group starts from, after a recovery or a restore. */
export interface FormerGroup {
  readonly clusterId: string;
  /**
   * The ids of the clusters that this former group had itself replaced through earlier restores or recoveries, newest
   * first.
   */
  readonly formerClusterIds: readonly string[];
  /** The last log slot that is included in the state that the new group takes over. */
  readonly slot: Slot;
  /** When the former group's state was captured, for example by a backup, in Unix milliseconds. */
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
  /**
   * The base slot. All slots of this group are numbered above it. Job ids and fencing tokens are derived from slots.
   */
  readonly base: Slot;
}

/** An upper bound on how many log slots per second a consensus group can use over a long period. */
const SLOTS_PER_SECOND = 65_536;
/**
 * A safety margin, in log slots. A restored group must start above every slot that the group it replaces may have used,
 * and this margin is added to the estimate of that use. It equals hours of heavy load.
 */
const SPARE_SLOTS = 2 ** 22;

/**
 * A restored or recovered cluster remembers the ids of the clusters that it replaced. This is the most ids that it
 * keeps.
 */
const MAX_FORMER_GROUPS = 16;

/**
 * Returns the base slot for a consensus group that starts at the Unix time `wallMs`. The group's slots are numbered
 * above the base slot. The result grows by `SLOTS_PER_SECOND` each second, which is faster than any group uses slots.
 * So no group that started earlier can have reached that slot.
 */
export function baseAt(wallMs: number): Slot {
  return Math.floor((wallMs / 1_000) * SLOTS_PER_SECOND);
}

/**
 * Returns the base slot for a consensus group that is restored or recovered from a former group's state. The result is
 * above every slot that the former group can have used since then. It also grows with the wall-clock time, so a second
 * restore of the same backup starts at a higher slot than the first.
 */
function baseAfter(former: Pick<FormerGroup, 'slot' | 'atMs'>, wallMs: number): Slot {
  const sinceMs = Math.max(0, wallMs - former.atMs);
  return Math.max(baseAt(wallMs), former.slot + SPARE_SLOTS + baseAt(sinceMs));
}

/** Creates the identity of a group that continues from the state of `former`. `newId` must be an unused cluster id. */
export function succeed(former: FormerGroup, newId: string, wallMs: number): Succession {
  const formerClusterIds = [former.clusterId, ...former.formerClusterIds];
  // The group's first id is never dropped, because the keys of durable steps are derived from it.
  formerClusterIds.splice(MAX_FORMER_GROUPS - 1, formerClusterIds.length - MAX_FORMER_GROUPS);
  return { clusterId: newId, formerClusterIds, base: baseAfter(former, wallMs) };
}

/**
 * Merges the logs of the members that survived a disaster. Returns the entries after `appliedSlot` that the recovered
 * group must apply. `logs` holds each survivor's accepted entries.
 *
 * Every slot that any survivor accepted is included, because a client may have received an acknowledgement for it.
 * Where the survivors disagree, the entry with the highest ballot wins. That entry is sure to be the chosen value if
 * some survivor accepted the slot at the ballot that chose it, or at a later ballot (invariant I4). A slot that no
 * survivor has becomes a no-op.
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
