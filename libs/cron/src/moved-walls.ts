import type { Walls } from './timing.js';
import type { WorkingDays } from './working-days.js';

const DAY_MS = 24 * 3_600_000;

/** Says where the times on days off go. */
export interface Move {
  readonly days: WorkingDays;
  readonly to: 'next' | 'previous';
}

/** How far a schedule's timer has come. Days are local, and counted from 1970-01-01. */
export interface WallProgress {
  /** The day of the timer's last run. */
  readonly runDay: number;
  readonly timeOfDayMs: number;
  /** The latest day whose own time has run, on that day or on another. */
  readonly originalDay: number;
}

/** A wall time at which a schedule runs, and the day on which the schedule's timing has that time. */
export interface MovedWall {
  readonly wallMs: number;
  readonly originalDay: number;
}

/**
 * Moves the wall times on days off to a working day, at the same time of day. Times that land together become one.
 *
 * Each working day collects the times of its own and of the adjacent days off. If the working days change, a time that
 * has already run could land on a later day, so `progress` leaves such times out (ADR 0078).
 */
export class MovedWalls implements Walls {
  readonly isWildcard: boolean;
  readonly isSameEachDay = false;

  /** Without `move`, every time stays on its day. */
  constructor(
    private readonly walls: Walls,
    private readonly move: Move | undefined,
    private readonly progress: WallProgress | undefined,
  ) {
    this.isWildcard = walls.isWildcard;
  }

  notBefore(wallMs: number): number | undefined {
    return this.find(wallMs)?.wallMs;
  }

  /** Returns the first time at or after `wallMs`. If several land there, it names the nearest original day. */
  find(wallMs: number): MovedWall | undefined {
    let runDay = this.workingDayFrom(dayOf(wallMs));
    while (runDay !== undefined) {
      const farthestDay = this.farthestDayOf(runDay);
      const fromMs = Math.max(0, wallMs - runDay * DAY_MS);
      const found = this.firstOn(runDay, farthestDay, fromMs);
      if (found !== undefined) return found;
      runDay = this.runDayAfter(runDay, Math.max(runDay, farthestDay));
    }
    return undefined;
  }

  /** Returns the first time that lands on `runDay`, at the time of day `fromMs` or later. */
  private firstOn(runDay: number, farthestDay: number, fromMs: number): MovedWall | undefined {
    let first: MovedWall | undefined;
    for (const { originalDay, notBeforeMs } of this.originalDays(runDay, farthestDay)) {
      const timeOfDayMs = this.timeOfDayOn(originalDay, Math.max(fromMs, notBeforeMs));
      const wallMs = runDay * DAY_MS + (timeOfDayMs ?? Infinity);
      if (wallMs < (first?.wallMs ?? Infinity)) first = { wallMs, originalDay };
      // If this day brings all times of a cron expression, the other days can only repeat them.
      const isWholeDay = this.walls.isSameEachDay && notBeforeMs === 0;
      if (isWholeDay && (timeOfDayMs ?? this.timeOfDayOn(originalDay, 0)) !== undefined) break;
    }
    return first;
  }

  /** Yields the days whose times land on `runDay`, nearest first, with the time of day from which they haven't run. */
  private *originalDays(runDay: number, farthestDay: number): Iterable<{ originalDay: number; notBeforeMs: number }> {
    const { progress } = this;
    const step = farthestDay < runDay ? -1 : 1;
    for (let originalDay = runDay; originalDay !== farthestDay + step; originalDay += step) {
      const hasRun = progress !== undefined && runDay > progress.runDay && originalDay <= progress.originalDay;
      yield { originalDay, notBeforeMs: hasRun ? progress.timeOfDayMs + 1 : 0 };
    }
    // A day whose first times have been moved forward finishes its move, even if it is no day off any more.
    if (progress === undefined || this.move?.to !== 'next' || progress.originalDay >= farthestDay) return;
    if (runDay === this.workingDayFrom(progress.runDay)) {
      yield { originalDay: progress.originalDay, notBeforeMs: progress.timeOfDayMs + 1 };
    }
  }

  private timeOfDayOn(day: number, fromMs: number): number | undefined {
    const wallMs = this.walls.notBefore(day * DAY_MS + fromMs);
    return wallMs !== undefined && dayOf(wallMs) === day ? wallMs - day * DAY_MS : undefined;
  }

  /** Returns the far end of the days off whose times land on `runDay`, or `runDay` itself if there are none. */
  private farthestDayOf(runDay: number): number {
    if (this.move === undefined) return runDay;
    const step = this.move.to === 'next' ? -1 : 1;
    const neighbour = this.move.days.nearest(runDay + step, step);
    return neighbour === undefined ? runDay : neighbour - step;
  }

  /** Returns the next day after `runDay` on which a time may land. The times up to `lastDay` have been searched. */
  private runDayAfter(runDay: number, lastDay: number): number | undefined {
    const wallMs = this.walls.notBefore((lastDay + 1) * DAY_MS);
    if (wallMs === undefined) return undefined;
    if (this.move === undefined) return dayOf(wallMs);
    const day = this.move.days.nearest(dayOf(wallMs), this.move.to === 'next' ? 1 : -1);
    if (day === undefined || day <= runDay) return undefined;
    const lastRunDay = this.progress?.runDay ?? runDay;
    return runDay < lastRunDay && lastRunDay < day ? this.workingDayFrom(lastRunDay) : day;
  }

  private workingDayFrom(day: number): number | undefined {
    return this.move === undefined ? day : this.move.days.nearest(day, 1);
  }
}

export function dayOf(wallMs: number): number {
  return Math.floor(wallMs / DAY_MS);
}
