import type { CancelTimer, Timers } from '@synod/base';

/** The longest time that a key waits for a flush. */
export const MAX_DEFERRAL_MS = 10;

/**
 * Collects the keys of attempts whose records are no longer needed, so that their removal can share a disk write or a
 * message with the next attempt. Use it only where a removal that a crash prevents does no harm.
 */
export class DeferredKeys {
  readonly #keys = new Set<string>();
  #timer: CancelTimer | undefined;

  constructor(
    private readonly timers: Timers,
    private readonly remove: (keys: readonly string[]) => void,
  ) {}

  add(key: string): void {
    this.#keys.add(key);
    this.#timer ??= this.timers.after(MAX_DEFERRAL_MS, () => this.flush());
  }

  /** Passes the collected keys to `remove` now, if there are any. */
  flush(): void {
    if (this.#keys.size === 0) return;
    const keys = [...this.#keys];
    this.#keys.clear();
    this.#timer?.();
    this.#timer = undefined;
    this.remove(keys);
  }
}
