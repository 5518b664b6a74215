import type { Slot } from '@synod/consensus';
import type { DiskLevel, LogSegment } from '@synod/storage';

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
  /** Small entries are trimmed only when at least this many can be removed at once. */
  readonly stepSlots: number;
}

const MIB = 2 ** 20;
/** Large entries are trimmed as soon as this share of `keptBytes` can be removed. */
const STEP_SHARE = 1 / 20;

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
  /** The log's filled files, oldest first. They bound the log's size where the average is misleading. */
  readonly segments: readonly LogSegment[];
  /**
   * For each reachable member, the slot up to which that member has all committed log entries. Unreachable members are
   * left out, so that a dead member can't prevent old entries from being deleted (pitfall P20).
   */
  readonly connected: readonly Slot[];
  /** The same slot for each unreachable member, as it was last reported. */
  readonly unreachable: readonly Slot[];
  /**
   * The slot of each snapshot that another member is downloading or has just installed. The log after that slot must be
   * kept, or the member could never catch up (pitfall P19).
   */
  readonly served: readonly Slot[];
  readonly diskLevel: DiskLevel;
}

/**
 * Returns the slot up to which old log entries should be deleted. Only entries that the checkpoint covers are deleted.
 * Returns undefined if too little would go to be worth a write.
 */
export function trimTarget(facts: TrimFacts, options: TrimOptions): Slot | undefined {
  const through = facts.diskLevel === 'ok' ? targetWithRoom(facts, options) : targetWithoutRoom(facts, options);
  const slots = through - facts.trimmedThroughSlot;
  if (slots <= 0) return undefined;
  const freesSegment = through >= (facts.segments[0]?.throughSlot ?? Infinity);
  const isLargeStep = slots >= options.stepSlots || slots * facts.bytesPerSlot >= options.keptBytes * STEP_SHARE;
  return freesSegment || (isLargeStep && facts.diskLevel !== 'full') ? through : undefined;
}

/** With room on the disk, members that are catching up may hold the log beyond its limits. */
function targetWithRoom(facts: TrimFacts, options: TrimOptions): Slot {
  let through = lastSlotBeyondLimits(facts, options, 1);
  const furthest = lastSlotBeyondLimits(facts, options, options.lagFactor);
  for (const slot of facts.connected) if (slot >= furthest) through = Math.min(through, slot);
  for (const slot of facts.served) through = Math.min(through, slot);
  return through;
}

/**
 * Without room, the log keeps only entries within its limits that a member lacks, because the limits may be larger than
 * the disk. On a full disk, it keeps none for unreachable members.
 */
function targetWithoutRoom(facts: TrimFacts, options: TrimOptions): Slot {
  const members = facts.diskLevel === 'full' ? facts.connected : [...facts.connected, ...facts.unreachable];
  // A member that lacks entries which are already trimmed needs a snapshot anyway.
  const needed = [...members, ...facts.served].filter((slot) => slot >= facts.trimmedThroughSlot);
  return Math.max(lastSlotBeyondLimits(facts, options, 1), Math.min(facts.imageSlot, ...needed));
}

/** Returns the newest slot that doesn't fit into `factor` times the limits, counting back from the checkpoint. */
function lastSlotBeyondLimits(facts: TrimFacts, options: TrimOptions, factor: number): Slot {
  const kept = Math.min(options.keptSlots, Math.floor(options.keptBytes / Math.max(1, facts.bytesPerSlot)));
  const estimate = facts.imageSlot - kept * factor;
  let newerBytes = 0;
  for (const { throughSlot, sizeBytes } of facts.segments.toReversed()) {
    if (throughSlot > facts.imageSlot) continue;
    if (newerBytes >= options.keptBytes * factor) return Math.max(estimate, throughSlot);
    newerBytes += sizeBytes;
  }
  return estimate;
}
