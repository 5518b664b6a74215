/**
 * The weight of the newest call duration in the moving average. With 1/8, the average reflects roughly the last ten
 * calls.
 */
const NEWEST = 1 / 8;
/** A call's timeout is at least this multiple of the recent average duration. */
const MARGIN = 3;

/**
 * A moving average of this client's call durations, including calls that timed out. Timeouts grow with this average.
 * Otherwise, when all coordinators or this process are slow, calls would time out and be retried, which adds even more
 * load.
 */
export class AnswerTimes {
  private usualMs = 0;

  add(tookMs: number): void {
    this.usualMs += (tookMs - this.usualMs) * NEWEST;
  }

  /** The minimum timeout for the next call. */
  get enoughMs(): number {
    return MARGIN * this.usualMs;
  }
}
