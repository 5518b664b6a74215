import type { Walls, ZonedTimes } from './timing.js';

/**
 * Times at a fixed interval. They count from the Unix epoch plus an offset, so every process computes the same times.
 */
export class IntervalTimes implements ZonedTimes {
  readonly timeZone = 'UTC';
  readonly dst = 'both';
  readonly walls: Walls = { isWildcard: true, isSameEachDay: false, notBefore: (wallMs) => this.next(wallMs - 1) };

  constructor(
    private readonly everyMs: number,
    private readonly offsetMs: number,
  ) {}

  next(afterMs: number): number {
    const passed = Math.floor((afterMs - this.offsetMs) / this.everyMs) + 1;
    return passed * this.everyMs + this.offsetMs;
  }
}
