const FIXED_SEED = 1;

/** The seed of the random cases of tests. It is fixed, unless `SYNOD_TEST_SEED` chooses another one. */
export const TEST_SEED = parseSeed(process.env['SYNOD_TEST_SEED']);

/**
 * Runs assertions on what a test's random cases have covered, such as "every outcome has occurred". It runs them only
 * with the fixed seed, because another seed may miss a case by chance.
 */
export function expectCoverage(assertions: () => void): void {
  if (TEST_SEED === FIXED_SEED) assertions();
}

function parseSeed(text: string | undefined): number {
  if (text === undefined) return FIXED_SEED;
  if (!/^\d{1,9}$/.test(text))
    throw new Error(`SYNOD_TEST_SEED is "${text}": set it to a whole number of up to 9 digits`);
  return Number(text);
}
