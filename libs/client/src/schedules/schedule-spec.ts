import type {
  CatchUpPolicy,
  DayOffPolicy,
  DstRule,
  JobSpec,
  OverlapPolicy,
  Parameter,
  WebhookSpec,
} from '../generated/input-types.js';

/** When a schedule fires: according to a cron expression, or at a fixed interval. */
export type ScheduleTiming =
  | {
      /** A cron expression with five fields, or six with seconds first, or a macro such as `@daily`. */
      readonly cron: string;
      /** An IANA time zone name. Defaults to UTC. */
      readonly timeZone?: string;
      /** How to handle times that daylight saving skips or repeats. Defaults to `cron`, which follows Debian's cron. */
      readonly dst?: DstRule;
    }
  | {
      /** The interval in milliseconds. It must be a whole number of seconds. */
      readonly everyMs: number;
      /**
       * Shifts the times at which the schedule fires. For example, an interval of one hour with an offset of five
       * minutes fires at five past each hour (UTC). The interval is counted from the Unix epoch. Defaults to 0.
       */
      readonly offsetMs?: number;
    };

/** Takes the place of the timing in a schedule that runs only when it is triggered. */
export interface OnRequest {
  readonly onRequest: true;
}

/**
 * A schedule's definition in the form that job files use: fields such as `cron` and `everyMs` are at the top level, not
 * nested under `timing`. A schedule with neither of the two runs only on request.
 */
export type ScheduleDefinition = (ScheduleTiming & Omit<ScheduleSpec, 'timing'>) | Omit<ScheduleSpec, 'timing'>;

/** A schedule's definition as the cluster returns it. It can be passed back to `schedules.set` unchanged. */
export interface ScheduleSpec {
  readonly timing: ScheduleTiming | OnRequest;
  /** In a schedule that runs only on request, the IANA time zone that decides the date of each run. Defaults to UTC. */
  readonly timeZone?: string;
  /** The job that is submitted each time the schedule fires. */
  readonly job: JobSpec;
  /**
   * What happens when the schedule fires while one of its earlier jobs is unfinished. Defaults to `skip`, or to
   * `allowAll` if the schedule runs only on request.
   */
  readonly overlap?: OverlapPolicy;
  /**
   * What happens to scheduled times that were missed by more than 10 seconds, as in an outage. Defaults to `latest`.
   */
  readonly catchUp?: CatchUpPolicy;
  /** With the catch-up policy `window`, a missed run is still made up if it is at most this late. */
  readonly catchUpWindowMs?: number;
  /** Each run is delayed by a pseudo-random time of up to this long. Defaults to 0. */
  readonly jitterMs?: number;
  readonly startAtMs?: number;
  readonly endAtMs?: number;
  /**
   * The schedule stops firing once it has submitted this many jobs since it was created. Skipped times don't count.
   * Triggers and backfills count, but are never held back.
   */
  readonly maxRuns?: number;
  /**
   * How soon after a scheduled time one of the schedule's jobs must succeed. If none does, the schedule is marked as
   * late. By default, a schedule is never late.
   */
  readonly lateMs?: number;
  /** The name of a set of working days (see `client.workdays`). Scheduled times on other days are skipped or moved. */
  readonly workdays?: string;
  /**
   * With `workdays`, whether a time on a day off is skipped, or moves to the next or the previous working day. Defaults
   * to `skip`, which the cluster leaves out when it returns a schedule.
   */
  readonly onDayOff?: DayOffPolicy;
  /** The parameters of the job. In a schedule with a timing or a webhook, each needs a default. */
  readonly params?: readonly Parameter[];
  /** Lets a verified request to `POST /v1/hooks/SCHEDULE_ID` trigger the schedule. */
  readonly webhook?: WebhookSpec;
  /**
   * How many of the last runs are kept with their steps, output and files, from 0 to 10,000. Defaults to 100, which the
   * cluster leaves out when it returns a schedule.
   */
  readonly keepRuns?: number;
  /** What the schedule is for, as plain text in any language, of at most 1,024 characters. Lists and alerts show it. */
  readonly description?: string;
}
