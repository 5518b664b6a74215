import { randomFillSync } from 'node:crypto';
import { withLongDelays } from '@synod/base';
import type { Clock, Random, Timers } from '@synod/base';

/** The host's real clocks. `monotonicMs` is CLOCK_MONOTONIC, which all processes on a host share until it reboots. */
export const systemClock: Clock = {
  monotonicMs() {
    const [seconds, nanoseconds] = process.hrtime();
    return seconds * 1000 + nanoseconds / 1_000_000;
  },
  wallMs: () => Date.now(),
};

/** Real timers. They keep the process alive until cancelled. Delays may exceed Node's own limit. */
export const systemTimers: Timers = withLongDelays({
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
  every(intervalMs, callback) {
    const timer = setInterval(callback, intervalMs);
    return () => clearInterval(timer);
  },
});

const pool = new Uint32Array(256);
let used = pool.length;

/** Random numbers from the operating system. */
export const systemRandom: Random = {
  nextUint32() {
    if (used === pool.length) {
      randomFillSync(pool);
      used = 0;
    }
    const value = pool[used] ?? 0;
    used += 1;
    return value;
  },
};
