import type { Timers } from '@synod/base';
import { unavailable } from './value-store.js';

export interface TimeLimit {
  readonly timers: Timers;
  readonly timeoutMs: number;
}

/** Runs `work`. If it takes too long, aborts its signal and rejects with `unavailable`, without waiting for it. */
export function withTimeLimit<Result>(
  { timers, timeoutMs }: TimeLimit,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const controller = new AbortController();
  return new Promise((resolve, reject) => {
    const cancel = timers.after(timeoutMs, () => {
      reject(unavailable(`no answer within ${timeoutMs / 1_000} s`));
      controller.abort();
    });
    work(controller.signal).then(resolve, reject).finally(cancel);
  });
}
