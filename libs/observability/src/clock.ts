import { randomFillSync } from 'node:crypto';
import type { CancelTimer, Clock, Random, Timers } from '@synod/base';

/** The host's real clocks. `monotonicMs` is CLOCK_MONOTONIC, which all processes on a host share until it reboots. */
export const systemClock: Clock = {
  monotonicMs() {
    const [seconds, nanoseconds] = process.hrtime();
    return seconds * 1000 + nanoseconds / 1_000_000;
  },
  wallMs: () => Date.now(),
};

/** The longest delay that `setTimeout` supports. With a longer delay, it fires immediately. */
const LONGEST_TIMEOUT_MS = 2_147_483_647;

/** Real timers. They keep the process alive until cancelled. Delays may exceed Node's own limit. */
export const systemTimers: Timers = { after, every };

function after(delayMs: number, callback: () => void): CancelTimer {
  let timer: NodeJS.Timeout;
  const arm = (leftMs: number): void => {
    const partMs = Math.min(leftMs, LONGEST_TIMEOUT_MS);
    timer = setTimeout(() => (leftMs > partMs ? arm(leftMs - partMs) : callback()), partMs);
  };
  arm(Math.max(0, delayMs));
  return () => clearTimeout(timer);
}

function every(intervalMs: number, callback: () => void): CancelTimer {
  const timer = setInterval(callback, Math.min(Math.max(1, intervalMs), LONGEST_TIMEOUT_MS));
  return () => clearInterval(timer);
}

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
