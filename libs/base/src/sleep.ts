import type { Timers } from './ports.js';

/** The members of `AbortSignal` that {@link sleep} uses. This library has no types of a platform. */
interface Abortable {
  readonly aborted: boolean;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/**
 * Resolves after `delayMs` on the given timers, or as soon as `signal` is aborted. Code that never runs on a virtual
 * clock uses `node:timers/promises` instead.
 */
export function sleep(timers: Pick<Timers, 'after'>, delayMs: number, signal?: Abortable): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const wake = (): void => {
      cancel();
      signal?.removeEventListener('abort', wake);
      resolve();
    };
    const cancel = timers.after(delayMs, wake);
    signal?.addEventListener('abort', wake);
  });
}
