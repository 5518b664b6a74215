import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { GuardListener } from './guard-link.js';

/** An attempt that ends within this time is short. The news of a start waits this long for the attempt's end. */
export const SHORT_ATTEMPT_MS = 50;

/** For this long after a short attempt has ended, the attempts that start are expected to be short too. */
export const EXPECT_SHORT_MS = 250;

/**
 * Passes the guard's events to `listener`, but leaves out the starts in a series of short attempts. An ending also says
 * when the attempt started, so each of them costs the cluster one report and one log entry instead of two. The start of
 * a lone attempt is never delayed, and neither is any ending.
 */
export function deferStarts(
  listener: GuardListener,
  { clock, timers }: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly timers: Timers },
): GuardListener {
  const deferred = new Map<string, CancelTimer>();
  let expectsShortUntilMs = Number.NEGATIVE_INFINITY;
  return {
    welcomed: (attempts) => listener.welcomed(attempts),
    started: (process) => {
      if (clock.monotonicMs() >= expectsShortUntilMs) return listener.started(process);
      const cancel = timers.after(SHORT_ATTEMPT_MS, () => {
        deferred.delete(process.key);
        listener.started(process);
      });
      deferred.set(process.key, cancel);
    },
    ended: (key, ending) => {
      deferred.get(key)?.();
      deferred.delete(key);
      if (ending.startedAtMs !== null && ending.finishedAtMs - ending.startedAtMs < SHORT_ATTEMPT_MS) {
        expectsShortUntilMs = clock.monotonicMs() + EXPECT_SHORT_MS;
      }
      listener.ended(key, ending);
    },
  };
}
