import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { WireLeaderHint, WireReportsAcknowledgedInput } from '@synod/wire';

/** How long after one message the next acknowledgements are collected. */
export const COLLECTING_MS = 20;
/** The most acknowledgements in one message. A worker sends 16 batches before it waits for an acknowledgement. */
export const MAX_COLLECTED = 4;

export interface AcknowledgerTime {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Pick<Timers, 'after'>;
}

/**
 * Acknowledges the applied batches of one worker's reports. Such an acknowledgement only lets the worker forget its
 * reports, but a message of its own costs both sides about as much as an assignment. So acknowledgements that follow
 * each other closely share a message.
 */
export class ReportAcknowledger {
  private sequences: string[] = [];
  private sentAtMs = -Infinity;
  private cancelTimer: CancelTimer | undefined;

  constructor(
    /** Without a clock, every acknowledgement is sent at once. */
    private readonly time: AcknowledgerTime | undefined,
    private readonly send: (message: WireReportsAcknowledgedInput) => void,
  ) {}

  /** A hint about the leader is sent at once, together with the acknowledgements that wait. */
  acknowledge(sequence: string, leaderHint?: WireLeaderHint): void {
    const { time } = this;
    this.sequences.push(sequence);
    if (time === undefined || leaderHint !== undefined || this.sequences.length >= MAX_COLLECTED) {
      return this.flush(leaderHint);
    }
    if (time.clock.monotonicMs() - this.sentAtMs >= COLLECTING_MS) return this.flush();
    this.cancelTimer ??= time.timers.after(COLLECTING_MS, () => this.flush());
  }

  /** Sends the acknowledgements that wait. */
  flush(leaderHint?: WireLeaderHint): void {
    const { sequences } = this;
    if (sequences.length === 0) return;
    this.sequences = [];
    this.cancelTimer?.();
    this.cancelTimer = undefined;
    this.sentAtMs = this.time?.clock.monotonicMs() ?? 0;
    this.send({ sequences, leaderHint });
  }
}
