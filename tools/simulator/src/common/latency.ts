/**
 * The number of histogram buckets for each doubling of latency. Eight keeps the rounding error below 9 %. All runs use
 * the same buckets, so their histograms can be added together.
 */
const BUCKETS_PER_OCTAVE = 8;
const LOWEST_MS = 0.1;

export function latencyBucket(latencyMs: number): number {
  return Math.max(0, Math.floor(BUCKETS_PER_OCTAVE * Math.log2(Math.max(latencyMs, LOWEST_MS) / LOWEST_MS)));
}

/** Returns the latency at the middle of a bucket. */
export function bucketMs(bucket: number): number {
  return LOWEST_MS * 2 ** ((bucket + 0.5) / BUCKETS_PER_OCTAVE);
}

/** Counts latencies in logarithmic buckets. */
export class LatencyHistogram {
  private readonly counts: number[] = [];

  record(latencyMs: number): void {
    const bucket = latencyBucket(latencyMs);
    while (this.counts.length <= bucket) this.counts.push(0);
    this.counts[bucket] = (this.counts[bucket] ?? 0) + 1;
  }

  add(counts: readonly number[]): void {
    counts.forEach((count, bucket) => {
      while (this.counts.length <= bucket) this.counts.push(0);
      this.counts[bucket] = (this.counts[bucket] ?? 0) + count;
    });
  }

  toArray(): number[] {
    return [...this.counts];
  }

  /** Returns the latency at quantile `share` (0 to 1), or 0 if nothing was recorded. */
  quantileMs(share: number): number {
    const total = this.counts.reduce((sum, count) => sum + count, 0);
    let seen = 0;
    for (const [bucket, count] of this.counts.entries()) {
      seen += count;
      if (count > 0 && seen >= share * total) return bucketMs(bucket);
    }
    return 0;
  }
}
