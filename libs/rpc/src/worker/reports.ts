import { SlidingWindow } from '@synod/base';
import type { WireAttemptReportInput } from '@synod/wire';

/**
 * The most reports in one batch. Together with `MAX_BATCH_BYTES`, it keeps a batch well below the 8 MiB limit of a gRPC
 * message.
 */
const MAX_BATCH_REPORTS = 2_000;
const MAX_BATCH_BYTES = 2 * 1024 * 1024;
/** About how many bytes the ids and times of a report take. */
const REPORT_FRAME_BYTES = 100;

/**
 * The most batches of reports that may await acknowledgement. At this limit, new reports accumulate and are sent later
 * as one larger batch, which is cheaper for a coordinator that is already slow.
 */
const MAX_UNDER_WAY = 16;

export interface ReportBatch {
  readonly sequence: number;
  readonly reports: readonly WireAttemptReportInput[];
}

type Reports = Map<string, WireAttemptReportInput>;

/**
 * Holds a worker's reports about job attempts until a coordinator acknowledges them. Only the latest report of each
 * attempt is kept, because a report that an attempt ended also says when it started. Reports are sent in numbered
 * batches. The numbers keep increasing across sessions. After a reconnect, unacknowledged reports are sent again in
 * batches with new numbers.
 */
export class ReportOutbox {
  /** Reports not yet sent, in order. */
  #waiting: Reports = new Map();
  /** Unacknowledged batches, by sequence number. */
  #inFlight = new SlidingWindow<Reports>();
  #sequence = 0;
  /** While true, reports accumulate and no batch is sent. */
  paused = false;

  constructor(
    /** Called with an attempt's key when the cluster has acknowledged the report that this attempt ended. */
    readonly onEndAcknowledged: (key: string) => void,
  ) {}

  get isEmpty(): boolean {
    return this.#waiting.size === 0 && this.#inFlight.size === 0;
  }

  /** The number of batches sent but not yet acknowledged. */
  get inFlight(): number {
    return this.#inFlight.size;
  }

  add(key: string, report: WireAttemptReportInput): void {
    this.#waiting.set(key, report);
  }

  /** Discards an attempt's reports, because the cluster no longer needs them. */
  drop(key: string): void {
    this.#waiting.delete(key);
    for (const reports of this.#inFlight.values()) reports.delete(key);
  }

  /** Takes the next batch to send. Undefined if there are no reports, or too many batches are unacknowledged. */
  next(): ReportBatch | undefined {
    if (this.paused) return undefined;
    if (this.#waiting.size === 0 || this.#inFlight.size >= MAX_UNDER_WAY) return undefined;
    const batch: Reports = new Map();
    let bytes = 0;
    for (const [key, report] of this.#waiting) {
      bytes += sizeOf(report);
      if (batch.size === MAX_BATCH_REPORTS || (bytes > MAX_BATCH_BYTES && batch.size > 0)) break;
      batch.set(key, report);
      this.#waiting.delete(key);
    }
    // A long-lived map keeps its deleted values alive until the next full garbage collection: see `SlidingWindow`.
    if (this.#waiting.size === 0) this.#waiting = new Map();
    return { sequence: this.#send(batch), reports: [...batch.values()] };
  }

  /**
   * Registers an empty batch of reports as sent, and returns its sequence number. The coordinator handles messages in
   * order. So once it acknowledges the empty batch, the worker knows that all earlier messages have been handled.
   */
  barrier(): number {
    return this.#send(new Map());
  }

  acknowledged(sequence: number): void {
    const reports = this.#inFlight.get(sequence);
    this.#inFlight.delete(sequence);
    for (const [key, { end }] of reports ?? []) if (end) this.onEndAcknowledged(key);
  }

  /** Requeues the unacknowledged reports after the session has ended. */
  sessionLost(): void {
    this.#waiting = new Map([...this.#inFlight.values(), this.#waiting].flatMap((reports) => [...reports]));
    this.#inFlight = new SlidingWindow();
  }

  #send(reports: Reports): number {
    this.#sequence += 1;
    this.#inFlight.set(this.#sequence, reports);
    return this.#sequence;
  }
}

function sizeOf({ end }: WireAttemptReportInput): number {
  const tailBytes = (end?.stdoutTail?.length ?? 0) + (end?.stderrTail?.length ?? 0);
  const valueBytes = (end?.result?.length ?? 0) + (end?.restart?.payload?.length ?? 0);
  return REPORT_FRAME_BYTES + valueBytes + (end?.message?.length ?? 0) + (end?.progressValue?.length ?? 0) + tailBytes;
}
