import type { Random } from './ports.js';

/**
 * How long to wait before connecting again. The delay is `firstMs` after one failure, and doubles with each further
 * failure up to `maxMs`. With `random`, jitter shortens it by up to half, so that many callers don't return together.
 */
export function backoffMs(failures: number, firstMs: number, maxMs: number, random?: Random): number {
  const fullMs = Math.min(maxMs, firstMs * 2 ** (failures - 1));
  return random === undefined ? fullMs : fullMs * (0.5 + fraction(random) / 2);
}

/** A random number in [0, 1). */
export function fraction(random: Random): number {
  return random.nextUint32() / 2 ** 32;
}
