import type { Clock, Logger } from '@synod/base';
import type { HostHealth } from '@synod/consensus';
import type { DiskLevel } from '@synod/storage';

/** A log flush that takes longer than this means that the disk hangs (pitfall P17). */
const MAX_FLUSH_AGE_MS = 1_000;
/** If more time than this passes between two periodic health checks, the process counts as having been stalled. */
const MAX_TICK_GAP_MS = 500;
/** After a stall, the node is healthy again once it has run for this long without another one. */
const RECOVERY_MS = 200;

const HEALTHY: HostHealth = { happy: true, reason: '' };
const DISK: HostHealth = { happy: false, reason: 'disk' };
/**
 * The health of a node whose disk is full. A failed write would kill the process, so the node writes nothing until
 * there is room again (pitfall P15).
 */
const DISK_FULL: HostHealth = { happy: false, reason: 'diskFull', mayWrite: false };
const EVENT_LOOP: HostHealth = { happy: false, reason: 'eventLoop' };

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
  private healthyFromMs = 0;
  private isHung = false;

  constructor(private readonly modules: NodeHealthModules) {}

  /** True while a log flush is taking too long. */
  get diskIsSlow(): boolean {
    return this.modules.oldestFlushMs() > MAX_FLUSH_AGE_MS;
  }

  check(): HostHealth {
    const now = this.modules.clock.monotonicMs();
    const gapMs = this.lastTickMs === undefined ? 0 : now - this.lastTickMs;
    this.lastTickMs = now;
    if (gapMs > MAX_TICK_GAP_MS) {
      this.healthyFromMs = now + RECOVERY_MS;
      this.modules.logger.warn(
        { gapMs: Math.round(gapMs) },
        'this process did not run for a while and gives up leadership: is its host overloaded, or was it paused?',
      );
    }
    this.logDiskChange();
    return this.current();
  }

  current(): HostHealth {
    if (this.modules.diskLevel() === 'full') return DISK_FULL;
    if (this.diskIsSlow || this.modules.diskLevel() === 'low') return DISK;
    if ((this.lastTickMs ?? 0) < this.healthyFromMs) return EVENT_LOOP;
    return HEALTHY;
  }

  private logDiskChange(): void {
    const { diskIsSlow } = this;
    if (diskIsSlow === this.isHung) return;
    this.isHung = diskIsSlow;
    const flushMs = Math.round(this.modules.oldestFlushMs());
    if (diskIsSlow) {
      this.modules.logger.warn(
        { flushMs },
        'a write is taking too long and this coordinator gives up leadership: look at its disk and the kernel log',
      );
    } else this.modules.logger.info({ flushMs }, 'writes finish in time again');
  }
}
