/**
 * Reads a clock that is the same in all threads, so that two threads can align their monotonic clocks. On Bun, each
 * thread's `process.uptime` starts at zero, which leaves only the wall clock.
 */
export function sharedClockMs(): number {
  return process.versions['bun'] === undefined ? process.uptime() * 1_000 : Date.now();
}
