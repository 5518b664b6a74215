import { durationMs } from '@synod/jobs';
import { isDeadLetter } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { WireDurationsInput, WireStatsPointInput } from '@synod/wire';
import { waitMs } from './job-times.js';

/**
 * Each histogram bucket's upper bound is this factor times the previous bucket's. With 1.2, every value is within 10 %
 * of the middle of its bucket.
 */
const GROWTH = 1.2;
const LOG_GROWTH = Math.log(GROWTH);

/** A histogram of durations with exponential buckets. Histograms can be merged across minutes and queues. */
class Durations {
  private readonly buckets = new Map<number, number>();
  private count = 0;
  private sumMs = 0;
  private maxMs = 0;

  add(ms: number | undefined): void {
    if (ms === undefined) return;
    this.fill(ms === 0 ? -1 : Math.round(Math.log(ms) / LOG_GROWTH), 1);
    this.sumMs += ms;
    this.maxMs = Math.max(this.maxMs, ms);
  }

  include(other: Durations): void {
    for (const [bucket, count] of other.buckets) this.fill(bucket, count);
    this.sumMs += other.sumMs;
    this.maxMs = Math.max(this.maxMs, other.maxMs);
  }

  toWire(): WireDurationsInput | null {
    if (this.count === 0) return null;
    const rising = [...this.buckets].sort(([left], [right]) => left - right);
    const percentile = (share: number): number => {
      let seen = 0;
      const [bucket = -1] = rising.find(([, count]) => (seen += count) >= share * this.count) ?? [];
      return bucket < 0 ? 0 : Math.min(this.maxMs, Math.round(GROWTH ** bucket));
    };
    return {
      meanMs: Math.round(this.sumMs / this.count),
      p50Ms: percentile(0.5),
      p95Ms: percentile(0.95),
      maxMs: this.maxMs,
    };
  }

  private fill(bucket: number, count: number): void {
    this.buckets.set(bucket, (this.buckets.get(bucket) ?? 0) + count);
    this.count += count;
  }
}

export const OUTCOMES = ['succeeded', 'failed', 'cancelled', 'expired'] as const;

/** Outcome counts, wait times and durations for a set of finished jobs. */
export class Tally {
  lastFailure = { jobId: '', atMs: 0 };
  private readonly outcomes = { succeeded: 0, failed: 0, cancelled: 0, expired: 0 };
  private readonly waits = new Durations();
  private readonly durations = new Durations();

  add(job: JobRecord): void {
    const { state, jobId, finishedAtMs: atMs = 0 } = job;
    this.outcomes[state as (typeof OUTCOMES)[number]] += 1;
    this.waits.add(waitMs(job));
    this.durations.add(durationMs(job));
    if (isDeadLetter(job) && atMs >= this.lastFailure.atMs) this.lastFailure = { jobId, atMs };
  }

  include(other: Tally): void {
    for (const outcome of OUTCOMES) this.outcomes[outcome] += other.outcomes[outcome];
    this.waits.include(other.waits);
    this.durations.include(other.durations);
    if (other.lastFailure.atMs > this.lastFailure.atMs) this.lastFailure = other.lastFailure;
  }

  toWire(startMs: number): WireStatsPointInput {
    return { startMs, ...this.outcomes, wait: this.waits.toWire(), duration: this.durations.toWire() };
  }
}
