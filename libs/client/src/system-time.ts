import { withLongDelays } from '@synod/base';
import type { Clock, Timers } from '@synod/base';
import { withSharedIntervals } from './shared-intervals.js';

/** The real clock and timers. They accept delays of any length, including Infinity. */
export const systemTime: Clock & Timers = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  ...withLongDelays({
    after(delayMs, callback) {
      const timer = setTimeout(callback, delayMs);
      return () => clearTimeout(timer);
    },
    every(intervalMs, callback) {
      const timer = setInterval(callback, intervalMs);
      return () => clearInterval(timer);
    },
  }),
};

/** The real timers, for the periodic checks that every worker makes. */
export const workerTimers: Timers = withSharedIntervals(systemTime);
