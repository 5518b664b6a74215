import type {
  BackfillPlan,
  FiringDecision,
  FiringOutcome,
  JobState,
  OverlapPolicy,
  WebhookRefusals,
} from '../generated/api-types.js';
import type { ScheduleSpec } from './schedule-spec.js';
import type { ParameterValues } from '../types.js';

export type { OnRequest, ScheduleDefinition, ScheduleSpec, ScheduleTiming } from './schedule-spec.js';

export interface Schedule {
  readonly scheduleId: string;
  readonly spec: ScheduleSpec;
  readonly revision: number;
  readonly paused: boolean;
  readonly pauseReason: string;
  readonly createdAtMs: number;
  readonly changedAtMs: number;
  readonly principal: string;
  /** Who defined the schedule, such as `anna@web1`. Like `file`, it is supplied by the client and may be empty. */
  readonly submitter: string;
  readonly file: string;
  /** The set that `synod apply` has put the schedule in, if any. */
  readonly set?: string | undefined;
  /** The schedules that this schedule's steps wait for, sorted by id. It may be among them itself. */
  readonly waitsFor?: readonly string[];
  readonly decidedThroughMs: number;
  readonly nextNominalMs: number | undefined;
  readonly counts: Readonly<Record<Exclude<FiringOutcome, 'notTaken'>, number>>;
  /** The result of the schedule's most recently finished job. */
  readonly lastResult?:
    | {
        readonly jobId: string;
        readonly state: JobState;
        readonly finishedAtMs: number;
        /** How many steps and items of the job failed with `allowFailure`, if any did. */
        readonly allowedFailures?: number | undefined;
        /** True if the job has failed with an error that is a normal answer, such as one in a Celery task's `throws`. */
        readonly expectedError?: boolean | undefined;
      }
    | undefined;
  readonly lastSuccessMs?: number | undefined;
  /**
   * When the schedule became late, which means that none of its jobs succeeded within `lateMs` of a scheduled time.
   * Undefined if the schedule is not late.
   */
  readonly lateSinceMs?: number | undefined;
  /** If the webhook's key was replaced with a grace period, when that period ends or has ended. */
  readonly previousWebhookKeyUntilMs?: number | undefined;
  /** The requests to the webhook that started no job. Undefined if there is nothing to report, and in `list`. */
  readonly webhookRefusals?: WebhookRefusals | undefined;
  /**
   * The schedule's recent history, oldest first: whether each run was started, skipped or missed. Empty in the results
   * of `list`.
   */
  readonly ledger: readonly FiringDecision[];
  readonly activeJobIds: readonly string[];
  readonly waitingJobIds: readonly string[];
}

/** The past and upcoming scheduled times of one schedule. */
export interface CalendarRow {
  readonly scheduleId: string;
  /**
   * What happened at each past scheduled time, oldest first. `jobState` is undefined if no job was submitted, or if the
   * job's record is no longer kept.
   */
  readonly past: readonly (FiringDecision & { readonly jobState: JobState | undefined })[];
  /**
   * The time before which the schedule's runs are unknown, because older runs were dropped from its history. Undefined
   * if none were dropped.
   */
  readonly knownFromMs: number | undefined;
  /** The next scheduled times, at most 200. Empty while the schedule is paused. */
  readonly comingMs: readonly number[];
  readonly moreComing: boolean;
}

/** A request to a schedule's webhook. Each text is empty if the request lacks its header. */
export interface WebhookDelivery {
  /** The request's body, byte for byte. */
  readonly body: Uint8Array;
  /** The sender's id for the delivery. */
  readonly deliveryId: string;
  /** The header `X-GitHub-Event` or `X-Gitlab-Event`. */
  readonly event: string;
  readonly contentType: string;
}

/** What a change to a schedule or to working days means for the runs that wait for a schedule. */
export interface ChangeWarnings {
  /** Present if the change leaves waiting runs without their day. Each warning names runs, and says what to do. */
  readonly warnings?: readonly string[];
}

/** The outcome of setting a schedule. */
export interface SetScheduleResult extends ChangeWarnings {
  readonly revision: number;
  /** `created`, `updated` or `unchanged`. */
  readonly change: string;
  /** The webhook's key, if this call generated it. No other call returns the key. */
  readonly webhookKey?: string;
  /** With the option `returnSchedule`, the schedule after the change, unless somebody has deleted it at once. */
  readonly schedule?: Schedule;
}

/** Selects the schedules that match all of the given conditions. */
export interface ScheduleFilter {
  /** Only schedules whose id starts with this text. */
  readonly prefix?: string | undefined;
  /** Only schedules whose job is in this queue. */
  readonly queue?: string | undefined;
  /** Only schedules whose job has the handler with exactly this name. */
  readonly handler?: string | undefined;
}

/** The outcome of a trigger. */
export interface TriggerResult {
  readonly outcome: FiringOutcome;
  readonly reason: string;
  /** Undefined if the run was skipped. */
  readonly jobId: string | undefined;
  /** True if an earlier call with the same idempotency key submitted the job. */
  readonly replayed: boolean;
  /** Consequences that a person should know about. */
  readonly warnings: readonly string[];
}

/** The period of a backfill. Give `from` or `fromMs`, and `through` or `toMs`. */
export interface BackfillSpan {
  /**
   * The start as a date or time, such as `2026-12-19`. Without an offset, it is read in the schedule's time zone, which
   * is UTC for an interval.
   */
  readonly from?: string;
  /** The end as a date or time, read as `from` is. A date covers that whole day, or as much of today as has passed. */
  readonly through?: string;
  /** The start, in Unix milliseconds. */
  readonly fromMs?: number;
  /** The end, in Unix milliseconds. */
  readonly toMs?: number;
  /** What happens while an earlier run is still going. The default, `bufferAll`, runs the jobs one after another. */
  readonly overlap?: OverlapPolicy;
  /** Values for the schedule's parameters in all of these runs. The other parameters get their defaults. */
  readonly params?: ParameterValues;
  /** How many of these runs may be active at once, from 1 to 1,000. */
  readonly maxRunning?: number;
  /**
   * Leaves out the times that have a successful or an unfinished run with the same parameters. If the cluster no longer
   * knows that for the whole period, nothing fires, and the call rejects with the reason `RUNS_NOT_KEPT`.
   */
  readonly missing?: boolean;
  /**
   * Also runs again every run that these runs make outdated, directly or not. With `missing`, that includes the runs
   * that the period's days have already made outdated.
   */
  readonly downstream?: boolean;
  /** Only returns the plan, and fires nothing. */
  readonly dryRun?: boolean;
  /** For 24 hours, a call with the same key fires only what the first has not. With `downstream`, one is generated. */
  readonly idempotencyKey?: string;
}

/** The outcome of a backfill. If all counts are 0, the period holds no time of the schedule. */
export interface BackfillResult {
  /** How many times fired, or would fire in a dry run. With `downstream`, this counts the runs of all schedules. */
  readonly fired: number;
  readonly skipped: number;
  /** The earliest scheduled time that fired, in Unix milliseconds. Absent if none fired. */
  readonly firstFiredMs?: number;
  /** The latest scheduled time that fired, in Unix milliseconds. Absent if none fired. */
  readonly lastFiredMs?: number;
  /** How many times `missing` has left out because they have a successful run. Absent without `missing`. */
  readonly succeeded?: number;
  /** How many times `missing` has left out because they have a run that has not finished. Absent without `missing`. */
  readonly unfinished?: number;
  /** With `downstream` or `dryRun`, the runs of each schedule. Each schedule comes after those that it waits for. */
  readonly plan?: readonly BackfillPlan[];
  /** Consequences that a person should know about, such as runs that stay outdated. Absent if there are none. */
  readonly warnings?: readonly string[];
}
