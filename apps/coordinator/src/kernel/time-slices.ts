import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '@synod/base';

/** How long steps may follow one another before the event loop turns. */
export const SLICE_MS = 10;

/**
 * Limits how long all callers together hold the event loop with a series of short steps, such as reads of job records.
 *
 * An `await` doesn't let the event loop turn if its value is at hand, so a loop of lookups blocks like any other loop.
 * Counting the lookups would not bound it, because one takes between a microsecond and many milliseconds. Nor would a
 * limit for each loop, because a bulk action runs hundreds of loops at once. So all steps share one slice of time, which
 * also covers what the callers do between their steps.
 *
 * A turn of the event loop has at most two slices. One is for the callers that had to wait, in the order of their
 * arrival. The other is for new callers, so that a short request doesn't queue behind a bulk action.
 *
 * A step can't be interrupted, and may overrun its slice. The waiting callers then get that much less of the following
 * turns. Answering a request takes several turns, and would otherwise be delayed by such a step in each of them.
 */
export class TimeSlices {
  /** Undefined until a step starts the next slice. */
  private sliceEndMs: number | undefined;
  private readonly waiting: (() => void)[] = [];
  private isWatchingTurns = false;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /** Runs `step` at once if the current slice has time left, and otherwise in a later turn of the event loop. */
  async run<Result>(step: () => Result): Promise<Result> {
    if (!this.isWatchingTurns) void this.watchTurns();
    if (!this.hasTimeLeft()) await new Promise<void>((resume) => this.waiting.push(resume));
    return step();
  }

  private hasTimeLeft(): boolean {
    const nowMs = this.clock.monotonicMs();
    this.sliceEndMs ??= nowMs + SLICE_MS;
    return nowMs < this.sliceEndMs;
  }

  private async watchTurns(): Promise<void> {
    this.isWatchingTurns = true;
    let overrunMs = 0;
    do {
      await nextTurn();
      const endMs = this.clock.monotonicMs() + SLICE_MS - overrunMs;
      this.sliceEndMs = endMs;
      while (this.waiting.length > 0 && this.hasTimeLeft()) {
        this.waiting.shift()?.();
        // The caller goes on alone, which keeps the records that it reads in the caches.
        await pendingContinuations();
      }
      overrunMs = Math.max(0, this.clock.monotonicMs() - endMs);
      this.sliceEndMs = undefined;
    } while (this.waiting.length > 0);
    this.isWatchingTurns = false;
  }
}

/**
 * Resolves when all code has run that waits only for settled promises. Node runs a tick that such code has requested
 * only after it has emptied the queue of microtasks.
 */
function pendingContinuations(): Promise<void> {
  return new Promise((resolve) => process.nextTick(resolve));
}
