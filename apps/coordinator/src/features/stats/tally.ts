import { durationMs } from '@synod/jobs';
import { isDeadLetter } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { WireDurationsInput, WireStatsPointInput } from '@synod/wire';
import { waitMs } from './job-times.js';

/** Each bucket's upper bound is this factor times the previous bucket's, so its values are within 10 % of each other. */
const GROWTH = 1.1;
const LOG_GROWTH = Math.log(GROWTH);

/**
 * A histogram of durations with exponential buckets. Histograms can be merged across minutes and queues. A percentile is
 * the mean of its bucket, so it is exact for jobs that all take the same time.
 */
class Durations {
  // These arrays have one element for each used bucket. A day has tens of thousands of histograms, and an object for
  // each bucket would take much more memory.
  private readonly buckets: number[] = [];
  private readonly counts: number[] = [];
  private readonly sumsMs: number[] = [];
  private count = 0;
  private sumMs = 0;
  private maxMs = 0;

  add(ms: number | undefined): void {
    if (ms === undefined) return;
    this.fill(ms === 0 ? -1 : Math.round(Math.log(ms) / LOG_GROWTH), 1, ms);
    this.maxMs = Math.max(this.maxMs, ms);
  }

  include(other: Durations): void {
    other.buckets.forEach((bucket, at) => this.fill(bucket, other.counts[at] ?? 0, other.sumsMs[at] ?? 0));
    this.maxMs = Math.max(this.maxMs, other.maxMs);
  }

  toWire(): WireDurationsInput | null {
    if (this.count === 0) return null;
    const rising = this.counts
      .map((count, at) => ({ count, meanMs: (this.sumsMs[at] ?? 0) / count }))
      .sort((left, right) => left.meanMs - right.meanMs);
    const percentile = (share: number): number => {
      let seen = 0;
      return Math.round(rising.find(({ count }) => (seen += count) >= share * this.count)?.meanMs ?? 0);
    };
    return {
      meanMs: Math.round(this.sumMs / this.count),
      p50Ms: percentile(0.5),
      p95Ms: percentile(0.95),
      maxMs: this.maxMs,
    };
  }

  private fill(bucket: number, count: number, sumMs: number): void {
    let at = this.buckets.indexOf(bucket);
    if (at < 0) at = this.buckets.push(bucket) - 1;
    this.counts[at] = (this.counts[at] ?? 0) + count;
    this.sumsMs[at] = (this.sumsMs[at] ?? 0) + sumMs;
    this.count += count;
    this.sumMs += sumMs;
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
