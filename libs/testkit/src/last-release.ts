/** The latest release, which the fuzzer compares with and the tests on real hosts upgrade from. */
export const LAST_RELEASE = { commit: 'bb69ad56a041f63f47447208f77b68f04a9c0da0', version: '0.8.0' } as const;
