import type { HostHealth } from '@synod/consensus';
import type { VirtualClock } from '@synod/testkit';

const HEALTHY: HostHealth = Object.freeze({ happy: true, reason: '' });
const FULL: HostHealth = Object.freeze({ happy: false, reason: 'diskFull', mayWrite: false });

/** A flush that takes longer than this means that the disk is hung (pitfall P17). */
const FLUSH_TIMEOUT_MS = 400;

/** Computes a simulated host's health from how long its disk flushes take, its free disk space and injected faults. */
export class HostHealthMonitor {
  /** The reason set by an injected `unhealthy` fault, or empty if there is none. */
  unhealthyReason = '';
  full = false;
  /** Whether the disk was full in the last health report to the replica. */
  reportedFull = false;
  private readonly flushes = new Map<number, number>();

  constructor(private readonly clock: VirtualClock) {}

  flushStarted(token: number): void {
    this.flushes.set(token, this.clock.nowMs);
  }

  flushFinished(token: number): void {
    this.flushes.delete(token);
  }

  crash(): void {
    this.flushes.clear();
    this.reportedFull = false;
  }

  report(): HostHealth {
    this.reportedFull = this.full;
    if (this.full) return FULL;
    if (this.unhealthyReason !== '') return { happy: false, reason: this.unhealthyReason };
    const [oldest] = this.flushes.values();
    const hangs = oldest !== undefined && this.clock.nowMs - oldest > FLUSH_TIMEOUT_MS;
    return hangs ? { happy: false, reason: 'disk' } : HEALTHY;
  }
}
