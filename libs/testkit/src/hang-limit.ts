/**
 * How long a test waits in real time for something that must happen. The limit exists only to turn a hang into a
 * descriptive failure. It doesn't test speed, so it is far above what an overloaded machine needs.
 */
export const HANG_LIMIT_MS = 120_000;
