import type { Random } from '@synod/base';

/** A random number in [0, 1). */
export function fraction(random: Random): number {
  return random.nextUint32() / 4_294_967_296;
}

/**
 * Exponential backoff with jitter. The delay is `firstMs` after one failure and doubles up to `maxMs`; a random 50 to
 * 100% of it is returned.
 */
export function backoffMs(failures: number, firstMs: number, maxMs: number, random: Random): number {
  const full = Math.min(maxMs, firstMs * 2 ** Math.min(failures - 1, 20));
  return full * (0.5 + fraction(random) / 2);
}
