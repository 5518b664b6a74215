import type { Clock } from '@synod/base';
import { REPORT_RESERVE_BYTES } from '@synod/jobs';
import type { AttemptReserve } from '@synod/jobs';
import { PAYLOAD_MAX_BYTES } from '@synod/wire';

/** The most that starting one attempt takes from the reserve: room for its report, and two copies of its payload. */
const MAX_ATTEMPT_BYTES = REPORT_RESERVE_BYTES + 3 * PAYLOAD_MAX_BYTES;
const MIN_INTERVAL_MS = 100;
const MAX_INTERVAL_MS = 60_000;
/** The interval between attempts doubles each time the overdraft grows by this share of the reserve. */
const DOUBLING_SHARE = 1 / 16;

/**
 * Keeps the reports of attempts within the reserve in the coordinators' memory (ADR 0041). A report is never refused, so
 * fewer attempts start instead. They never stop altogether, because only a job that finishes frees its reports.
 */
export class AttemptThrottle {
  private lastStartMs = -Infinity;

  constructor(
    private readonly reserve: () => AttemptReserve | undefined,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
  ) {}

  /** Returns how many attempts may start now, beside the `unapplied` ones that were already proposed. */
  allowed(unapplied: number): number {
    const reserve = this.reserve();
    if (reserve === undefined) return Infinity;
    const { roomBytes, sizeBytes } = reserve;
    if (roomBytes > 0) return Math.max(0, Math.ceil(roomBytes / MAX_ATTEMPT_BYTES) - unapplied);
    const intervalMs = Math.min(MAX_INTERVAL_MS, MIN_INTERVAL_MS * 2 ** (-roomBytes / (sizeBytes * DOUBLING_SHARE)));
    return unapplied === 0 && this.clock.monotonicMs() - this.lastStartMs >= intervalMs ? 1 : 0;
  }

  /** Call when attempts were proposed. */
  started(): void {
    this.lastStartMs = this.clock.monotonicMs();
  }
}
