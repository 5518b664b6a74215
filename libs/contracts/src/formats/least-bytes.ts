import { estimateBytes } from '@synod/jobs';

/** An estimate is at most twice the real size. It is that far off for a list of one-digit numbers. */
const MAX_OVERESTIMATE = 2;

/**
 * Returns a lower bound for the size of encoded columns as JSON. Check it before encoding columns that may be huge,
 * because their text could exceed the longest string that Node can hold.
 */
export function leastBytes(columns: unknown): number {
  return Math.floor(estimateBytes(columns) / MAX_OVERESTIMATE);
}
