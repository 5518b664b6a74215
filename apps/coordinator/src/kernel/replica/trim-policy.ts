import type { Slot } from '@synod/consensus';

/** How much of the log is kept below the checkpoint, for members that lag. */
export interface TrimOptions {
  /**
   * How many log slots are kept below the checkpoint. They let a restarted member catch up from the log, which is
   * cheaper than sending it a snapshot. The default of 20,000 is at least half a minute of a busy cluster's log.
   */
  readonly keptSlots: number;
  /** Like `keptSlots`, in bytes on disk. The smaller of the two limits applies. */
  readonly keptBytes: number;
  /**
   * A multiplier for `keptSlots` and `keptBytes`. The log is kept for a lagging, connected member if that member is
   * within the multiplied limits. A member that is further behind gets a snapshot, which is then cheaper.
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
  /** Average size of an entry in the log. */
  readonly bytesPerSlot: number;
  /**
   * For each reachable member, the slot up to which it has the chosen log. Unreachable members are left out, so that
   * they can't prevent trimming (pitfall P20).
   */
  readonly connected: readonly Slot[];
  /**
   * The slot of each snapshot that another member is downloading or has just installed. The log after that slot must be
   * kept, or the member could never catch up (pitfall P19).
   */
  readonly served: readonly Slot[];
  /** True if disk space is low. No extra slots are then kept for members that are far behind. */
  readonly diskIsLow: boolean;
}

/**
 * Returns the slot to trim the log through, which is never above the checkpoint. Undefined if a trim isn't worthwhile.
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
