import type { Timers } from '@synod/base';

/** Limits how long a caller waits for a permit. */
export interface WaitLimit {
  /** Without `timers` and `atMostMs`, only the signal ends the wait. */
  readonly timers?: Timers;
  readonly atMostMs?: number;
  readonly signal: AbortSignal | undefined;
}

type Leave = () => void;

/** A semaphore: admits a fixed number of callers at a time. The others wait in order of arrival. */
export class ConcurrencyLimiter {
  private readonly waiting = new Set<() => void>();
  /**
   * Yields the callers in turn. A new iterator would skip the gaps that all earlier callers have left in the set, which
   * takes quadratic time in a burst. This one must never reach the end, because it would then stay there.
   */
  private readonly inTurn = this.waiting.values();

  constructor(private free: number) {}

  /**
   * Waits for a permit to proceed. Resolves with a function that releases the permit. With a `limit`, resolves with
   * undefined if the wait times out or is aborted.
   */
  enter(): Promise<Leave>;
  enter(limit: WaitLimit): Promise<Leave | undefined>;
  enter(limit?: WaitLimit): Promise<Leave | undefined> {
    if (this.free > 0) {
      this.free -= 1;
      return Promise.resolve(this.leave);
    }
    const { timers, atMostMs = 0, signal } = limit ?? {};
    return new Promise((resolve) => {
      const end = (place: Leave | undefined): void => {
        cancelTimeout?.();
        signal?.removeEventListener('abort', giveUp);
        this.waiting.delete(take);
        resolve(place);
      };
      const take = (): void => end(this.leave);
      const giveUp = (): void => end(undefined);
      const cancelTimeout = timers?.after(atMostMs, giveUp);
      signal?.addEventListener('abort', giveUp);
      this.waiting.add(take);
    });
  }

  private readonly leave: Leave = () => {
    if (this.waiting.size === 0) this.free += 1;
    else this.inTurn.next().value?.();
  };
}
