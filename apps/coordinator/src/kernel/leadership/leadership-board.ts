import type { Timers } from '@synod/base';
import type { Leadership } from '../replica/replica-host.js';

/** The longest that `nextChange` waits before it lets the caller retry. */
const MAX_WAIT_MS = 50;

/** Holds this node's view of the leadership, and notifies listeners when it changes. */
export class LeadershipBoard {
  private readonly listeners: ((leadership: Leadership) => void)[] = [];
  private readonly waiting = new Set<() => void>();
  private last: Leadership | undefined;

  get current(): Leadership | undefined {
    return this.last;
  }

  /** How many `nextChange` calls are waiting. */
  get waitingCount(): number {
    return this.waiting.size;
  }

  /** Listeners are called in the order in which they were added. */
  onChange(listener: (leadership: Leadership) => void): void {
    this.listeners.push(listener);
  }

  changed(leadership: Leadership): void {
    this.last = leadership;
    for (const listener of this.listeners) listener(leadership);
    for (const wake of [...this.waiting]) wake();
  }

  /** Resolves at the next change of leadership, or after a short timeout. */
  nextChange(timers: Timers): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel();
        this.waiting.delete(wake);
        resolve();
      };
      const cancel = timers.after(MAX_WAIT_MS, wake);
      this.waiting.add(wake);
    });
  }
}
