import { AsyncResource } from 'node:async_hooks';
import type { CancelTimer, Timers } from '@synod/base';

interface SharedInterval {
  readonly callbacks: Set<() => void>;
  readonly cancel: CancelTimer;
}

/**
 * Wraps timers so that all intervals of one length share a single timer. A thread with hundreds of workers then wakes
 * once for all of them. A callback's first call may therefore come early.
 *
 * As with a timer of its own, a callback keeps its async context, and its error is uncaught but delays no other callback.
 */
export function withSharedIntervals(timers: Timers): Timers {
  const intervals = new Map<number, SharedInterval>();

  function startInterval(intervalMs: number): SharedInterval {
    const callbacks = new Set<() => void>();
    const cancel = timers.every(intervalMs, () => {
      for (const callback of callbacks) callback();
    });
    const interval = { callbacks, cancel };
    intervals.set(intervalMs, interval);
    return interval;
  }

  function callAndThrowLater(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      timers.after(0, () => {
        throw error;
      });
    }
  }

  return {
    after: (delayMs, callback) => timers.after(delayMs, callback),
    every(intervalMs, callback) {
      const { callbacks, cancel } = intervals.get(intervalMs) ?? startInterval(intervalMs);
      const boundCallback = AsyncResource.bind(() => callAndThrowLater(callback));
      callbacks.add(boundCallback);
      return () => {
        if (!callbacks.delete(boundCallback) || callbacks.size > 0) return;
        cancel();
        intervals.delete(intervalMs);
      };
    },
  };
}
