/** Clocks that differ by no more than this count as agreeing. It is far more than any delay in reading them. */
export const AGREEMENT_MS = 60_000;

/**
 * Returns the median of the readings that a majority of the voters' clocks agree on, or undefined if there is no such
 * majority. `readingsMs` has one reading for each voter that could be asked.
 */
export function agreedReadingMs(readingsMs: readonly number[], voterCount: number): number | undefined {
  const sorted = readingsMs.toSorted((left, right) => left - right);
  // Any majority of the readings includes the middle one.
  const middleMs = sorted[sorted.length >> 1] ?? 0;
  const agreeing = sorted.filter((readingMs) => Math.abs(readingMs - middleMs) <= AGREEMENT_MS);
  return agreeing.length > voterCount / 2 ? agreeing[agreeing.length >> 1] : undefined;
}
