import type { CancelTimer, Timers } from './ports.js';

/** The longest delay that Node's timers support (24.8 days). With a longer delay, they fire immediately. */
export const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** Wraps the platform's timers, so that they accept any delay or interval. A delay of Infinity never ends. */
export function withLongDelays(timers: Timers): Timers {
  const after = (delayMs: number, callback: () => void): CancelTimer => {
    if (delayMs === Infinity) return () => undefined;
    if (delayMs > LONGEST_TIMER_MS) {
      let cancel = timers.after(LONGEST_TIMER_MS, () => {
        cancel = after(delayMs - LONGEST_TIMER_MS, callback);
      });
      return () => cancel();
    }
    return timers.after(Math.max(0, delayMs), callback);
  };
  const every = (intervalMs: number, callback: () => void): CancelTimer => {
    if (intervalMs <= LONGEST_TIMER_MS) return timers.every(Math.max(1, intervalMs), callback);
    const fire = (): void => {
      cancel = after(intervalMs, fire);
      callback();
    };
    let cancel = after(intervalMs, fire);
    return () => cancel();
  };
  return { after, every };
}
