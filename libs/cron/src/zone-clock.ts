import { Temporal } from 'temporal-polyfill';
import { CronError } from './cron-error.js';

/** A period in which a zone's UTC offset is constant: wall time is real time plus `offsetMs`. */
export interface ZoneSegment {
  /**
   * The first instant of this period of constant UTC offset, in Unix milliseconds. -Infinity if the offset never
   * changed before.
   */
  readonly startMs: number;
  /**
   * The first instant after this period of constant UTC offset, in Unix milliseconds. Infinity if no later change of
   * offset is known.
   */
  readonly endMs: number;
  readonly offsetMs: number;
  /**
   * The zone's UTC offset before this period began. If it is lower than `offsetMs`, the clocks jumped forward and
   * skipped some local times. If it is higher, the clocks went back and some local times occur twice.
   */
  readonly previousOffsetMs: number;
}

const MAX_KEPT_SEGMENTS = 64;
const NANOSECONDS = 1_000_000;

/** The clock of a time zone, based on the time zone data that ships with Node. */
export class ZoneClock {
  private readonly segments: ZoneSegment[] = [];
  readonly timeZone: string;

  /** Throws `timeZoneUnknown` if there is no time zone with this name. */
  constructor(timeZone: string) {
    this.timeZone = timeZone;
    try {
      this.at(0);
    } catch (error) {
      throw new CronError(
        { code: 'timeZoneUnknown', timeZone },
        `The time zone "${timeZone}" is not known: give a name of the IANA database, such as Europe/Berlin or UTC, or an offset such as +05:30.`,
        { cause: error },
      );
    }
  }

  segmentAt(timeMs: number): ZoneSegment {
    const known = this.segments.find(({ startMs, endMs }) => startMs <= timeMs && timeMs < endMs);
    if (known !== undefined) return known;
    const segment = this.findSegment(timeMs);
    if (this.segments.length >= MAX_KEPT_SEGMENTS) this.segments.shift();
    this.segments.push(segment);
    return segment;
  }

  private findSegment(timeMs: number): ZoneSegment {
    const offsetMs = this.offsetAt(timeMs);
    const start = this.at(timeMs + 1).getTimeZoneTransition('previous');
    const end = this.at(timeMs).getTimeZoneTransition('next');
    const startMs = start?.epochMilliseconds ?? -Infinity;
    return {
      startMs,
      endMs: end?.epochMilliseconds ?? Infinity,
      offsetMs,
      previousOffsetMs: start === null ? offsetMs : this.offsetAt(startMs - 1),
    };
  }

  private offsetAt(timeMs: number): number {
    return this.at(timeMs).offsetNanoseconds / NANOSECONDS;
  }

  private at(timeMs: number): Temporal.ZonedDateTime {
    return Temporal.Instant.fromEpochMilliseconds(timeMs).toZonedDateTimeISO(this.timeZone);
  }
}

const DAY_MS = 24 * 3_600_000;

/**
 * Converts a local time in a time zone to Unix times. `wallMs` is the local date and time, encoded as milliseconds as
 * if it were UTC. There is no result if a clock change skips that local time, and there are two if a clock change
 * repeats it. Throws `timeZoneUnknown`.
 */
export function momentsAt(wallMs: number, timeZone: string): readonly number[] {
  const clock = new ZoneClock(timeZone);
  const offsets = [wallMs - DAY_MS, wallMs + DAY_MS].map((timeMs) => clock.segmentAt(timeMs).offsetMs);
  const moments = [...new Set(offsets)].map((offsetMs) => wallMs - offsetMs);
  return moments.filter((timeMs) => timeMs + clock.segmentAt(timeMs).offsetMs === wallMs);
}

/**
 * Returns the first instant of a day in a time zone, also if a clock change skips or repeats midnight. `dayMs` is the
 * day's midnight, encoded as for {@link momentsAt}. Throws `timeZoneUnknown`.
 */
export function startOfDayMs(dayMs: number, timeZone: string): number {
  const midnights = momentsAt(dayMs, timeZone);
  if (midnights.length > 0) return Math.min(...midnights);
  return new ZoneClock(timeZone).segmentAt(dayMs - DAY_MS).endMs;
}

/** Returns a time zone's offset from UTC at an instant. Throws `timeZoneUnknown`. */
export function offsetMsAt(timeMs: number, timeZone: string): number {
  return new ZoneClock(timeZone).segmentAt(timeMs).offsetMs;
}
