/**
 * How long a test waits in real time for something that must happen. The limit only turns a hang into a failure with a
 * name. It says nothing about speed, so it is far above what an overloaded machine needs.
 */
export const HANG_LIMIT_MS = 120_000;
