import { entrySizeBytes } from '@synod/consensus';
import type { Entry, ReplicaStatus, Slot } from '@synod/consensus';
import type { DiskLevel, LogSegment } from '@synod/storage';
import { isReachable } from './fitness.js';
import { trimTarget } from './trim-policy.js';
import type { TrimOptions } from './trim-policy.js';

export interface LogTrimmerModules {
  /** Returns the replica's status, or undefined before the replica has started. */
  readonly status: () => ReplicaStatus | undefined;
  readonly nowMs: () => number;
  readonly diskLevel: () => DiskLevel;
  /**
   * Returns the log slots of the snapshots that other members are fetching from this one, or have recently installed.
   * Those members will need the log entries after these slots.
   */
  readonly servedSlots: () => readonly Slot[];
  readonly segments: () => readonly LogSegment[];
  readonly options: TrimOptions;
  readonly trim: (throughSlot: Slot) => void;
}

/**
 * The weight of the newest entry in the moving average of log entry sizes. With this weight, the average reflects the
 * last few thousand entries.
 */
const WEIGHT = 1 / 4_096;

/** About what a commit adds to its entries on disk, in summaries and padding. Most commits have one entry. */
const COMMIT_OVERHEAD_BYTES = 4_096;

/** Deletes old entries from the replicated log once a checkpoint on disk covers them. */
export class LogTrimmer {
  private averageBytes = 0;
  private entries = 0;

  constructor(private readonly modules: LogTrimmerModules) {}

  /**
   * Called for each applied log entry. Updates the average entry size, which is used to work out how many slots the log
   * may keep.
   */
  applied(entry: Entry): void {
    this.entries += 1;
    const weight = Math.max(WEIGHT, 1 / this.entries);
    this.averageBytes += (entrySizeBytes(entry) - this.averageBytes) * weight;
  }

  /** Deletes old log entries if the trim policy allows it. The checkpoint at `imageSlot` must be safely on disk. */
  trimBehind(imageSlot: Slot): void {
    const { status, nowMs, diskLevel, servedSlots, segments, options, trim } = this.modules;
    const replica = status();
    if (replica === undefined || replica.stopped) return;
    const now = nowMs();
    const facts = {
      imageSlot,
      trimmedThroughSlot: replica.trimmedThroughSlot,
      bytesPerSlot: this.averageBytes + COMMIT_OVERHEAD_BYTES,
      segments: segments(),
      connected: replica.peers.filter((peer) => isReachable(peer, now)).map((peer) => peer.chosenThroughSlot),
      unreachable: replica.peers.filter((peer) => !isReachable(peer, now)).map((peer) => peer.chosenThroughSlot),
      served: servedSlots(),
      diskLevel: diskLevel(),
    };
    const through = trimTarget(facts, options);
    if (through !== undefined) trim(through);
  }
}
