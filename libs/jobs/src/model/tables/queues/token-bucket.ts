import type { RateLimit } from '../../records/queues/queue.js';

/**
 * How full a rate limit's token bucket is. To avoid rounding errors, it is counted in integer units, where one token is
 * `rate.perMs` units. Each millisecond then adds exactly `rate.tokens` units. A full bucket holds less than 2^47 units,
 * so the arithmetic is exact.
 */
export interface BucketLevel {
  readonly units: number;
  /** When the bucket held `units`, on the state machine's clock. With a fixed window, it is when the window began. */
  readonly atMs: number;
}

export function fullBucket({ burst, perMs }: RateLimit, atMs: number): BucketLevel {
  return { units: burst * perMs, atMs };
}

/** Returns when the bucket will be full if no token is taken. */
export function fullAtMs(rate: RateLimit, level: BucketLevel): number {
  return level.atMs + refillMs(rate, rate.burst * rate.perMs - level.units);
}

/** Returns how long the bucket takes to gain a number of units. */
function refillMs({ tokens, perMs, fixedWindow }: RateLimit, units: number): number {
  return fixedWindow && units > 0 ? perMs : Math.ceil(units / tokens);
}

/** Returns the bucket's level at `atMs`. A bucket that is ahead of a time that was reset gains nothing. */
export function refilled(rate: RateLimit, level: BucketLevel, atMs: number): BucketLevel {
  const elapsedMs = Math.max(0, atMs - level.atMs);
  // Compare before multiplying: for a bucket that was idle for years, the product would exceed the safe integers.
  if (atMs >= fullAtMs(rate, level)) return fullBucket(rate, atMs);
  if (rate.fixedWindow) return level;
  return { units: level.units + elapsedMs * rate.tokens, atMs };
}

/** Returns the number of whole tokens in the bucket. */
export function tokensOf(rate: RateLimit, level: BucketLevel): number {
  return Math.floor(level.units / rate.perMs);
}

/** Returns when the bucket will have a whole token, or undefined if it already has one. */
export function nextTokenMs(rate: RateLimit, level: BucketLevel): number | undefined {
  const missing = rate.perMs - level.units;
  return missing <= 0 ? undefined : level.atMs + refillMs(rate, missing);
}

/**
 * Converts a token bucket's level from the rate limit `from` to the rate limit `to`. The bucket keeps its whole tokens,
 * up to the new capacity (`burst`). If the capacity grows, the bucket gains that many tokens.
 */
export function rebased(from: RateLimit, to: RateLimit, level: BucketLevel): BucketLevel {
  const tokens = tokensOf(from, level) + Math.max(0, to.burst - from.burst);
  return { units: Math.min(tokens, to.burst) * to.perMs, atMs: level.atMs };
}
