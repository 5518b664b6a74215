import type { CancelTimer, Clock, Timers } from '@synod/base';

/** How long a timeout may exist without a timer of its own. */
export const ARMING_DELAY_MS = 100;

interface Timeout {
  readonly dueMs: number;
  readonly callback: () => void;
  cancelTimer: CancelTimer | undefined;
}

/**
 * Timeouts for work that nearly always ends within milliseconds. A timeout gets a timer only if it still exists after a
 * short while, because setting and clearing a timer is costly. It fires at the same time as an ordinary timer would.
 */
export class LazyTimeouts implements Pick<Timers, 'after'> {
  private readonly unarmed = new Set<Timeout>();
  private isArmingScheduled = false;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly timers: Pick<Timers, 'after'>,
  ) {}

  after(delayMs: number, callback: () => void): CancelTimer {
    if (delayMs <= ARMING_DELAY_MS) return this.timers.after(delayMs, callback);
    const timeout: Timeout = { dueMs: this.clock.monotonicMs() + delayMs, callback, cancelTimer: undefined };
    this.unarmed.add(timeout);
    if (!this.isArmingScheduled) {
      this.isArmingScheduled = true;
      this.timers.after(ARMING_DELAY_MS, () => this.armAll());
    }
    return () => {
      this.unarmed.delete(timeout);
      timeout.cancelTimer?.();
    };
  }

  private armAll(): void {
    this.isArmingScheduled = false;
    const nowMs = this.clock.monotonicMs();
    for (const timeout of this.unarmed) {
      timeout.cancelTimer = this.timers.after(Math.max(0, Math.ceil(timeout.dueMs - nowMs)), timeout.callback);
    }
    this.unarmed.clear();
  }
}
