import type { CancelTimer, Timers } from '@synod/base';
import type { ReportOutbox } from '@synod/rpc';

/** The longest that a report waits for others to join its batch. */
export const MAX_REPORT_DELAY_MS = 50;

/**
 * Collects reports while the agent has enough prefetched attempts to stay busy. Each batch of reports costs a log
 * entry, and so do the assignments that answer it.
 */
export class ReportBatcher {
  #cancelTimer: CancelTimer | undefined;

  constructor(
    readonly outbox: Pick<ReportOutbox, 'paused'>,
    readonly timers: Timers,
    readonly send: () => void,
  ) {}

  /** Sends the outbox's reports after `MAX_REPORT_DELAY_MS` at the latest. */
  sendSoon(): void {
    this.outbox.paused = true;
    this.#cancelTimer ??= this.timers.after(MAX_REPORT_DELAY_MS, () => this.sendNow());
  }

  sendNow(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.outbox.paused = false;
    this.send();
  }
}
