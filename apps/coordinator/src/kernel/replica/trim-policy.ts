import type { Slot } from '@synod/consensus';

/**
 * How many old log entries to keep after a checkpoint has covered them. Lagging members use those entries to catch up.
 */
export interface TrimOptions {
  /**
   * How many log entries to keep although the checkpoint already covers them. A restarted member can catch up from
   * those entries, which is cheaper than receiving a snapshot. The default of 20,000 is at least half a minute of a
   * busy cluster's log.
   */
  readonly keptSlots: number;
  /**
   * The most bytes of log to keep on disk for slots that the checkpoint already covers. `keptSlots` limits the same
   * entries by count, and the stricter limit applies.
   */
  readonly keptBytes: number;
  /**
   * Multiplies `keptSlots` and `keptBytes` to give a larger allowance for members that lag but are still connected.
   * Within that allowance, the log entries that such a member needs are kept. A member that is further behind gets a
   * snapshot instead.
   */
  readonly lagFactor: number;
  /** The log is trimmed only when at least this many slots can be removed at once. */
  readonly stepSlots: number;
}

const MIB = 2 ** 20;

export const DEFAULT_TRIM_OPTIONS: TrimOptions = {
  keptSlots: 20_000,
  keptBytes: 256 * MIB,
  lagFactor: 4,
  stepSlots: 1_000,
};

export interface TrimFacts {
  readonly imageSlot: Slot;
  readonly trimmedThroughSlot: Slot;
  /** The average size of a log entry, in bytes. */
  readonly bytesPerSlot: number;
  /**
   * For each reachable member, the slot up to which that member has all committed log entries. Unreachable members are
   * left out, so that a dead member can't prevent old entries from being deleted (pitfall P20).
   */
  readonly connected: readonly Slot[];
  /**
   * The slot of each snapshot that another member is downloading or has just installed. The log after that slot must be
   * kept, or the member could never catch up (pitfall P19).
   */
  readonly served: readonly Slot[];
  /** True if disk space is low. Old log entries are then deleted even if a lagging member still needs them. */
  readonly diskIsLow: boolean;
}

/**
 * Returns the slot up to which old log entries should be deleted. Only entries that the checkpoint covers are deleted.
 * Returns undefined if fewer than `stepSlots` entries would go.
 */
export function trimTarget(facts: TrimFacts, options: TrimOptions): Slot | undefined {
  const kept = Math.min(options.keptSlots, Math.floor(options.keptBytes / Math.max(1, facts.bytesPerSlot)));
  let through = facts.imageSlot - kept;
  if (!facts.diskIsLow) {
    const furthest = facts.imageSlot - kept * options.lagFactor;
    for (const slot of facts.connected) if (slot >= furthest) through = Math.min(through, slot);
    for (const slot of facts.served) through = Math.min(through, slot);
  }
  return through - facts.trimmedThroughSlot >= options.stepSlots ? through : undefined;
}
