import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { AttemptProcess } from '../../shared/protocol/guard-protocol.js';
import type { GuardListener } from './guard-link.js';

/** An attempt that ends within this time is short. The news of a start waits this long for the attempt's end. */
export const SHORT_ATTEMPT_MS = 50;

/** For this long after a short attempt has ended, the attempts that start are expected to be short too. */
export const EXPECT_SHORT_MS = 250;

export interface DeferredStarts extends GuardListener {
  /** Passes on the starts of these attempts without delay, whether they have arrived or arrive later. */
  hurry(keys: readonly string[]): void;
}

/**
 * Passes the guard's events to `listener`, but leaves out the starts in a series of short attempts. An ending also says
 * when the attempt started, so each of them costs the cluster one report and one log entry instead of two. The start of
 * a lone attempt is never delayed, and neither is any ending.
 */
export function deferStarts(
  listener: GuardListener,
  { clock, timers }: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly timers: Timers },
): DeferredStarts {
  const deferred = new Map<string, { readonly process: AttemptProcess; readonly cancel: CancelTimer }>();
  let hurried: ReadonlySet<string> = new Set();
  let expectsShortUntilMs = Number.NEGATIVE_INFINITY;
  const passOn = (key: string): void => {
    const start = deferred.get(key);
    if (start === undefined) return;
    deferred.delete(key);
    start.cancel();
    listener.started(start.process);
  };
  return {
    hurry: (keys) => {
      hurried = new Set(keys);
      for (const key of keys) passOn(key);
    },
    welcomed: (attempts) => listener.welcomed(attempts),
    started: (process) => {
      if (clock.monotonicMs() >= expectsShortUntilMs || hurried.has(process.key)) return listener.started(process);
      const cancel = timers.after(SHORT_ATTEMPT_MS, () => passOn(process.key));
      deferred.set(process.key, { process, cancel });
    },
    ended: (key, ending) => {
      deferred.get(key)?.cancel();
      deferred.delete(key);
      if (ending.startedAtMs !== null && ending.finishedAtMs - ending.startedAtMs < SHORT_ATTEMPT_MS) {
        expectsShortUntilMs = clock.monotonicMs() + EXPECT_SHORT_MS;
      }
      listener.ended(key, ending);
    },
  };
}
