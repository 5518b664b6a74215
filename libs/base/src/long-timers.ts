import type { CancelTimer, Timers } from './ports.js';

/** The longest delay that Node's timers support (24.8 days). With a longer delay, they fire immediately. */
export const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** Wraps the platform's timers, so that they accept any delay or interval. A delay of Infinity never ends. */
export function withLongDelays(timers: Timers): Timers {
  const after = (delayMs: number, callback: () => void): CancelTimer => {
    if (delayMs <= LONGEST_TIMER_MS) return timers.after(Math.max(0, delayMs), callback);
    if (delayMs === Infinity) return () => undefined;
    let cancel: CancelTimer;
    const arm = (leftMs: number): void => {
      if (leftMs > LONGEST_TIMER_MS) cancel = timers.after(LONGEST_TIMER_MS, () => arm(leftMs - LONGEST_TIMER_MS));
      else cancel = timers.after(Math.max(0, leftMs), callback);
    };
    arm(delayMs);
    return () => cancel();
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
