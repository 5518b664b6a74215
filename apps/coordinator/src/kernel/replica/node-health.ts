import type { Clock, Logger } from '@synod/base';
import { MAX_TICK_INTERVAL_MS } from '@synod/consensus';
import type { HostHealth } from '@synod/consensus';
import type { DiskLevel } from '@synod/storage';

/** A log flush that takes longer than this means that the disk hangs (pitfall P17). */
const MAX_FLUSH_AGE_MS = 1_000;
/** If more time than this passes between two periodic health checks, the process counts as having been stalled. */
const MAX_TICK_GAP_MS = 500;
/** After a stall, the node is healthy again once it has run for this long without another one. */
const RECOVERY_MS = 200;
/** The time constant of the moving average that gives the lag. It is long enough that a single stall adds little. */
const LAG_PERIOD_MS = 5_000;
/** Longer stalls count as this long towards the lag, so that a host that was suspended doesn't seem slow afterwards. */
const MAX_COUNTED_STALL_MS = 2_000;
/** A throttled host seems quick while it is idle. So for some minutes after a stall, its lag has a lower bound. */
const LAG_AFTER_STALL = { atLeastMs: 25, forMs: 5 * 60_000 };
/** The minimum time between two warnings about stalls, unless the second stall is at least twice as long. */
const WARNING_INTERVAL_MS = 60_000;

const HEALTHY: HostHealth = { happy: true, reason: '' };
const DISK: HostHealth = { happy: false, reason: 'disk' };
/**
 * The health of a node whose disk is full. A failed write would kill the process, so the node writes nothing until
 * there is room again (pitfall P15).
 */
const DISK_FULL: HostHealth = { happy: false, reason: 'diskFull', mayWrite: false };
const EVENT_LOOP: HostHealth = { happy: false, reason: 'eventLoop', isSlow: true };

export interface NodeHealthModules {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The age of the oldest log flush in progress; 0 if there is none. */
  readonly oldestFlushMs: () => number;
  readonly diskLevel: () => DiskLevel;
}

/** Decides whether this process is healthy enough to lead. The replica host calls `check` on every tick. */
export class NodeHealth {
  private lastTickMs: number | undefined;
  private stalledAtMs = -Infinity;
  /** How much of the oldest flush's age is due to stalls of this process, and not to the disk. */
  private stalledInFlushMs = 0;
  private averageDelayMs = 0;
  private lastWarning = { atMs: -Infinity, gapMs: 0 };
  private isHung = false;

  constructor(private readonly modules: NodeHealthModules) {}

  /** True while a log flush is taking too long. */
  get diskIsSlow(): boolean {
    return this.modules.oldestFlushMs() - this.stalledInFlushMs > MAX_FLUSH_AGE_MS;
  }

  check(): HostHealth {
    const now = this.modules.clock.monotonicMs();
    const gapMs = this.lastTickMs === undefined ? 0 : now - this.lastTickMs;
    this.lastTickMs = now;
    if (gapMs > MAX_TICK_GAP_MS) {
      this.stalledAtMs = now;
      this.stalledInFlushMs += gapMs;
      this.logStall(gapMs, now);
    }
    this.stalledInFlushMs = Math.min(this.stalledInFlushMs, this.modules.oldestFlushMs());
    this.logDiskChange();
    return { ...this.verdict(now), lagMs: this.measureLag(gapMs, now) };
  }

  private measureLag(gapMs: number, nowMs: number): number {
    const countedMs = Math.min(gapMs, MAX_COUNTED_STALL_MS);
    const delayMs = Math.max(countedMs - MAX_TICK_INTERVAL_MS, this.modules.oldestFlushMs());
    this.averageDelayMs += (delayMs - this.averageDelayMs) * (1 - Math.exp(-countedMs / LAG_PERIOD_MS));
    const atLeastMs = nowMs - this.stalledAtMs < LAG_AFTER_STALL.forMs ? LAG_AFTER_STALL.atLeastMs : 0;
    return Math.round(Math.max(this.averageDelayMs, atLeastMs));
  }

  private verdict(nowMs: number): HostHealth {
    if (this.modules.diskLevel() === 'full') return DISK_FULL;
    if (this.modules.diskLevel() === 'low') return DISK;
    if (this.diskIsSlow) return { ...DISK, isSlow: true };
    return nowMs - this.stalledAtMs < RECOVERY_MS ? EVENT_LOOP : HEALTHY;
  }

  private logStall(gapMs: number, atMs: number): void {
    if (atMs - this.lastWarning.atMs < WARNING_INTERVAL_MS && gapMs < 2 * this.lastWarning.gapMs) return;
    this.lastWarning = { atMs, gapMs };
    this.modules.logger.warn(
      { gapMs: Math.round(gapMs) },
      'this process did not run for a while: is its host overloaded or throttled, or was it paused?',
    );
  }

  private logDiskChange(): void {
    const { diskIsSlow } = this;
    if (diskIsSlow === this.isHung) return;
    this.isHung = diskIsSlow;
    const flushMs = Math.round(this.modules.oldestFlushMs());
    if (diskIsSlow) {
      this.modules.logger.warn({ flushMs }, 'a write is taking too long: look at the disk and the kernel log');
    } else this.modules.logger.info({ flushMs }, 'writes finish in time again');
  }
}
