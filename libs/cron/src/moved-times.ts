import type { NominalTimes } from '@synod/base';
import { CronTimes } from './cron-times.js';
import { dayOf, MovedWalls } from './moved-walls.js';
import type { Move, WallProgress } from './moved-walls.js';
import { clockOf } from './nominal-times.js';
import type { ZonedTimes } from './timing.js';
import type { ZoneClock } from './zone-clock.js';

const DAY_MS = 24 * 3_600_000;
/** The times that a clock change skips fire within this long after the change, a millisecond apart. */
const MADE_UP_MS = 1_000;

/** How far a schedule's timer has come. */
export interface TimerProgress {
  /** The last time that was due on a working day. */
  readonly nominalMs: number;
  /** The latest date whose own time has run, on that day or on another. Defaults to the day of `nominalMs`. */
  readonly originalDate?: string | undefined;
}

/**
 * The times of a schedule whose runs move from days off to working days. Wall times are moved before they become
 * instants, so a run follows the daylight saving rule on the day on which it runs.
 */
export class MovedTimes implements NominalTimes {
  private readonly clock: ZoneClock;
  private readonly walls: MovedWalls;
  private readonly times: NominalTimes;

  /** Without `move`, this only leaves out the times that have run ahead of their day. */
  constructor({ walls, timeZone, dst }: ZonedTimes, move: Move | undefined, progress?: TimerProgress) {
    this.clock = clockOf(timeZone);
    this.walls = new MovedWalls(walls, move, progress && this.onWallClock(progress));
    this.times = new CronTimes(this.walls, this.clock, dst);
  }

  next(afterMs: number): number | undefined {
    return this.times.next(afterMs);
  }

  /** Returns the date on which the schedule's timing has the run at `timeMs`, which must be one of these times. */
  originalDateOf(timeMs: number): string {
    const { startMs, offsetMs, previousOffsetMs } = this.clock.segmentAt(timeMs);
    const wallMs = timeMs + offsetMs;
    const isMadeUp = offsetMs > previousOffsetMs && timeMs - startMs < MADE_UP_MS;
    const found = this.walls.find(wallMs);
    const original = isMadeUp && found?.wallMs !== wallMs ? this.walls.find(startMs + previousOffsetMs) : found;
    return new Date((original?.originalDay ?? dayOf(wallMs)) * DAY_MS).toISOString().slice(0, 10);
  }

  private onWallClock({ nominalMs, originalDate }: TimerProgress): WallProgress {
    const wallMs = nominalMs + this.clock.segmentAt(nominalMs).offsetMs;
    const runDay = dayOf(wallMs);
    const originalDay = originalDate === undefined ? runDay : dayOf(Date.parse(originalDate));
    return { runDay, timeOfDayMs: wallMs - runDay * DAY_MS, originalDay };
  }
}
