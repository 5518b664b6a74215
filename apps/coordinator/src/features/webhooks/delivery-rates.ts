import type { Clock } from '@synod/base';

/** A webhook may take this many seconds' worth of deliveries at once. */
const BURST_SECONDS = 10;

/** Limits the rate of deliveries that this coordinator accepts for each schedule, like a token bucket. */
export class DeliveryRates {
  /** When each schedule's bucket is full again, with the least recently used schedule first. */
  private readonly fullAtMs = new Map<string, number>();

  constructor(
    private readonly perSecond: number,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
  ) {}

  /** Counts a delivery. If it exceeds the rate, doesn't count it, and returns how long its sender must wait. */
  take(scheduleId: string): { readonly retryAfterMs: number } | undefined {
    const nowMs = this.clock.monotonicMs();
    this.forgetFullBuckets(nowMs);
    const fullAtMs = Math.max(this.fullAtMs.get(scheduleId) ?? nowMs, nowMs) + 1_000 / this.perSecond;
    const retryAfterMs = Math.round(fullAtMs - nowMs - BURST_SECONDS * 1_000);
    if (retryAfterMs > 0) return { retryAfterMs };
    this.fullAtMs.delete(scheduleId);
    this.fullAtMs.set(scheduleId, fullAtMs);
    return undefined;
  }

  private forgetFullBuckets(nowMs: number): void {
    for (const [scheduleId, fullAtMs] of this.fullAtMs) {
      if (fullAtMs > nowMs) return;
      this.fullAtMs.delete(scheduleId);
    }
  }
}
