import type { RateLimit } from './queue.js';

/**
 * The level of a token bucket, in units of 1/perMs of a token: each millisecond adds `tokens` units, and a start costs
 * `perMs` units. Levels are therefore integers, and frequent refills lose nothing to rounding. The maximum is burst *
 * perMs, which is below 2^47.
 */
export interface BucketLevel {
  readonly units: number;
  /** When the bucket had this level, on the state machine's clock. */
  readonly atMs: number;
}

export function fullBucket({ burst, perMs }: RateLimit, atMs: number): BucketLevel {
  return { units: burst * perMs, atMs };
}

/** Returns the bucket's level at the later time `atMs`. */
export function refilled(rate: RateLimit, level: BucketLevel, atMs: number): BucketLevel {
  const missing = rate.burst * rate.perMs - level.units;
  const elapsedMs = atMs - level.atMs;
  // Compare before multiplying: for a bucket that was idle for years, the product would exceed the safe integers.
  if (elapsedMs >= Math.ceil(missing / rate.tokens)) return fullBucket(rate, atMs);
  return { units: level.units + elapsedMs * rate.tokens, atMs };
}

/** Returns the number of whole tokens in the bucket. */
export function tokensOf(rate: RateLimit, level: BucketLevel): number {
  return Math.floor(level.units / rate.perMs);
}

/** Returns when the bucket will have a whole token, or undefined if it already has one. */
export function nextTokenMs(rate: RateLimit, level: BucketLevel): number | undefined {
  const missing = rate.perMs - level.units;
  return missing <= 0 ? undefined : level.atMs + Math.ceil(missing / rate.tokens);
}

/**
 * Converts a level to a new rate. The bucket keeps its whole tokens and gains any increase in `burst`, up to the new
 * `burst`.
 */
export function rebased(from: RateLimit, to: RateLimit, level: BucketLevel): BucketLevel {
  const tokens = tokensOf(from, level) + Math.max(0, to.burst - from.burst);
  return { units: Math.min(tokens, to.burst) * to.perMs, atMs: level.atMs };
}
