import type { DstRule, Walls, ZonedTimes } from './timing.js';
import type { ZoneClock, ZoneSegment } from './zone-clock.js';

/**
 * The maximum number of clock changes (such as for daylight saving) that the search for the next run looks past. The
 * limit only guards against an endless loop: no time zone changes its clock this often between two runs.
 */
const MAX_SEGMENTS = 1_000;
const MINUTE_MS = 60_000;
/** cron(8) treats a clock change of this size or more as a correction, not as daylight saving time. */
const CORRECTION_MS = 180 * MINUTE_MS;

/**
 * Computes the instants at which a time zone's clock matches a cron expression.
 *
 * A zone's clock is a chain of segments with a constant UTC offset, joined by jumps. A jump forward skips some wall
 * times, and a jump back repeats some. The daylight saving rule decides what happens to those times:
 *
 * - `both` fires whenever the clock shows a matching time: never for skipped times, and twice for repeated ones.
 * - `skip` is like `both`, but fires only the first time for repeated times.
 * - `once` is like `skip`, but all skipped times fire as one, at the instant of the jump.
 * - `cron` follows the source code of Debian's cron. An expression with `*` in the second, minute or hour acts like
 *   `both`. Any other fires right after the jump for each skipped minute, and only once for repeated times. Jumps of
 *   three hours or more count as corrections and act like `both`. An instant can fire only once, so the skipped times
 *   fire one millisecond apart, followed by any time that is due at the jump itself.
 */
export class CronTimes implements ZonedTimes {
  private readonly rule: Exclude<DstRule, 'cron'> | 'fixed';

  constructor(
    readonly walls: Walls,
    private readonly clock: ZoneClock,
    readonly dst: DstRule,
  ) {
    if (dst === 'cron') this.rule = walls.isWildcard ? 'both' : 'fixed';
    else this.rule = dst;
  }

  get timeZone(): string {
    return this.clock.timeZone;
  }

  next(afterMs: number): number | undefined {
    let fromMs = Math.floor(afterMs) + 1;
    for (let count = 0; count < MAX_SEGMENTS; count += 1) {
      const segment = this.clock.segmentAt(fromMs);
      const { startMs, endMs, offsetMs, previousOffsetMs } = segment;
      if (this.isMadeUpFor(segment, fromMs)) return fromMs;
      const firstNewMs = this.repeats(segment) ? -Infinity : startMs + previousOffsetMs;
      const wallMs = this.walls.notBefore(Math.max(fromMs + offsetMs, firstNewMs));
      if (wallMs === undefined) return undefined;
      if (wallMs - offsetMs < endMs) return wallMs - offsetMs;
      fromMs = endMs;
    }
    return undefined;
  }

  private repeats({ offsetMs, previousOffsetMs }: ZoneSegment): boolean {
    return this.rule === 'both' || (this.rule === 'fixed' && previousOffsetMs - offsetMs > CORRECTION_MS);
  }

  /**
   * Returns true if a replacement run is due at `atMs`. A replacement run makes up for a run whose time was skipped
   * when the clock jumped forward for daylight saving. The first argument is the period of constant UTC offset that
   * begins with the jump.
   */
  private isMadeUpFor({ startMs, offsetMs, previousOffsetMs }: ZoneSegment, atMs: number): boolean {
    const skippedFromMs = startMs + previousOffsetMs;
    const shownFromMs = startMs + offsetMs;
    if (skippedFromMs >= shownFromMs) return false;
    if (this.rule === 'once') return atMs === startMs && this.isDueWithin(skippedFromMs, shownFromMs);
    if (this.rule !== 'fixed' || shownFromMs - skippedFromMs >= CORRECTION_MS) return false;
    if (atMs > startMs + CORRECTION_MS / MINUTE_MS) return false;
    const minutes = this.minutesDue(skippedFromMs, shownFromMs);
    if (minutes === 0) return false;
    const own = this.isDueWithin(shownFromMs, shownFromMs + 1) ? 1 : 0;
    return atMs - startMs < minutes + own;
  }

  private isDueWithin(fromWallMs: number, toWallMs: number): boolean {
    const wallMs = this.walls.notBefore(fromWallMs);
    return wallMs !== undefined && wallMs < toWallMs;
  }

  /**
   * Counts the minutes between the two local times in which the cron expression matches at least once. It counts
   * minutes rather than matches to imitate Debian's cron, which runs a job at most once a minute.
   */
  private minutesDue(fromWallMs: number, toWallMs: number): number {
    let minutes = 0;
    for (let fromMs = fromWallMs; ; minutes += 1) {
      const wallMs = this.walls.notBefore(fromMs);
      if (wallMs === undefined || wallMs >= toWallMs) return minutes;
      fromMs = (Math.floor(wallMs / MINUTE_MS) + 1) * MINUTE_MS;
    }
  }
}
