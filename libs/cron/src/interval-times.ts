import type { NominalTimes } from '@synod/base';

/**
 * Times at a fixed interval. They count from the Unix epoch plus an offset, so every process computes the same times.
 */
export class IntervalTimes implements NominalTimes {
  constructor(
    private readonly everyMs: number,
    private readonly offsetMs: number,
  ) {}

  next(afterMs: number): number {
    const passed = Math.floor((afterMs - this.offsetMs) / this.everyMs) + 1;
    return passed * this.everyMs + this.offsetMs;
  }
}
