/**
 * The weight of the newest call duration in the moving average. With 1/8, the average reflects roughly the last ten
 * calls.
 */
const NEWEST = 1 / 8;
/** A call's timeout is at least this multiple of the recent average duration. */
const MARGIN = 3;

/**
 * Tracks a moving average of how long this client's calls take, including calls that timed out. The client lengthens
 * its timeouts as the average grows. With fixed timeouts, calls on a slow cluster would time out and be retried, which
 * would add even more load.
 */
export class AnswerTimes {
  private usualMs = 0;

  add(tookMs: number): void {
    this.usualMs += (tookMs - this.usualMs) * NEWEST;
  }

  /** The minimum timeout for the next call, based on how long recent calls took. */
  get enoughMs(): number {
    return MARGIN * this.usualMs;
  }
}
