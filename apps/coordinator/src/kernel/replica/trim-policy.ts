import type { Slot } from '@synod/consensus';

/** How much of the log is kept below the checkpoint, for members that lag. */
export interface TrimOptions {
  /**
   * How many slots are kept, so that a restarted member can catch up from the log, which costs its peers less than a
   * snapshot. The default of 20,000 covers at least half a minute of a busy cluster.
   */
  readonly keptSlots: number;
  /** Like `keptSlots`, in bytes on disk. The smaller of the two limits applies. */
  readonly keptBytes: number;
  /**
   * For a connected member that lags, up to this many times the usual amount is kept. Beyond that, a snapshot is
   * cheaper.
   */
  readonly lagFactor: number;
  /** The fewest slots that are worth a trim. */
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
  /** The `chosenThroughSlot` of each reachable member. Unreachable members don't hold back trimming (P20). */
  readonly connected: readonly Slot[];
  /**
   * The slots of snapshots that members are fetching or installed recently. They need the log after those slots (P19).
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
