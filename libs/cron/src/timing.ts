import type { NominalTimes } from '@synod/base';

/** How a schedule treats the times that a daylight saving change skips or repeats; see `CronTimes`. */
export type DstRule = 'cron' | 'skip' | 'once' | 'both';

export const DST_RULES: readonly DstRule[] = ['cron', 'skip', 'once', 'both'];

export interface CronTiming {
  readonly kind: 'cron';
  /** A cron expression: five fields, six fields with the seconds first, or a macro such as `@daily`. */
  readonly expression: string;
  /** An IANA time zone name, such as `Europe/Berlin`, or a fixed offset, such as `+05:30`. */
  readonly timeZone: string;
  readonly dst: DstRule;
}

export interface IntervalTiming {
  readonly kind: 'every';
  /** The time between runs, in milliseconds. It must be a whole number of seconds, from 1 second to 366 days. */
  readonly everyMs: number;
  /**
   * Shifts the run times: the schedule is due whenever the Unix time minus `offsetMs` is a multiple of `everyMs`.
   * `offsetMs` must be less than `everyMs`.
   */
  readonly offsetMs: number;
}

/** When a schedule is due. */
export type Timing = CronTiming | IntervalTiming;

/** The local dates and times ("wall times") that a timing names, as milliseconds, as if they were UTC. */
export interface Walls {
  /** True if the times simply follow the clock when it changes; see `CronTimes`. */
  readonly isWildcard: boolean;
  /** True if all days that have any times have the same times of day. */
  readonly isSameEachDay: boolean;
  /** Returns the first wall time at or after `wallMs`. */
  notBefore(wallMs: number): number | undefined;
}

/** The times of a timing, with what they are computed from. */
export interface ZonedTimes extends NominalTimes {
  readonly walls: Walls;
  readonly timeZone: string;
  readonly dst: DstRule;
}
