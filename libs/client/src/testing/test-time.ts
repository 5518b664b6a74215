import { withLongDelays } from '@synod/base';
import type { Clock, Timers } from '@synod/base';
import { systemTime } from '../system-time.js';

/**
 * The time of a `TestClient`, which follows the fake timers of a user's test. In the package, a bare `Date` or
 * `setTimeout` is always the real one (see `real-time/globals.ts`), so this reads them from `globalThis`.
 */
export const testTime: Clock & Timers = {
  monotonicMs: () => globalThis.performance.now(),
  wallMs: () => globalThis.Date.now(),
  ...withLongDelays({
    /** Fires when the delay has passed on the test's clock or in real time, so that a stopped clock stalls no call. */
    after(delayMs, callback) {
      const { clearTimeout } = globalThis;
      const timer = globalThis.setTimeout(fire, delayMs);
      const cancelRealTimer = systemTime.after(delayMs, fire);

      function cancel(): void {
        clearTimeout(timer);
        cancelRealTimer();
      }

      function fire(): void {
        cancel();
        callback();
      }

      return cancel;
    },
    every(intervalMs, callback) {
      const { clearInterval } = globalThis;
      const timer = globalThis.setInterval(callback, intervalMs);
      return () => clearInterval(timer);
    },
  }),
};
