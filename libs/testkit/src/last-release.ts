/** The latest release, which the fuzzer compares with and the tests on real hosts upgrade from. */
export const LAST_RELEASE = { commit: 'd3a5709135f5eb3df7ed876cb468921adbbdfe4d', version: '0.7.0' } as const;
