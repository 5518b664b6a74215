import type { Clock, Timers } from '@synod/base';

/** The longest delay that setTimeout supports (24.8 days). With a longer delay, it fires immediately. */
const LONGEST_MS = 2 ** 31 - 1;

/** The real clock and timers. `after` accepts delays of any length, including Infinity. */
export const systemTime: Clock & Timers = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  after(delayMs, callback) {
    if (delayMs === Infinity) return () => undefined;
    let timer: NodeJS.Timeout;
    const arm = (leftMs: number): void => {
      const partMs = Math.min(leftMs, LONGEST_MS);
      timer = setTimeout(() => (leftMs > partMs ? arm(leftMs - partMs) : callback()), partMs);
    };
    arm(delayMs);
    return () => clearTimeout(timer);
  },
  every(intervalMs, callback) {
    const timer = setInterval(callback, intervalMs);
    return () => clearInterval(timer);
  },
};
