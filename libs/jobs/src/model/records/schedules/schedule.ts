import { description, firingOrigin, jobSpec, jobState } from '../jobs/job.js';
import type { JobId, JobSource } from '../jobs/job.js';
import { parameter } from '../workflows/parameter.js';
import type { RefusedDeliveries } from './refused-deliveries.js';
import { added, count, integer, only, optional, orUndefined, text, word } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { since, sinceIf, sinceWords } from '../../../record-declarations/since.js';
import type { Frequency } from './run-days.js';
import { webhookSpec } from './webhook.js';
import type { PreviousWebhookKey } from './webhook.js';

export const overlapPolicy = sinceWords(
  { skipIfPending: 17 },
  word(
    /** The new run is skipped if an earlier job of the schedule is still unfinished. */
    'skip',
    /**
     * The new job starts when the schedule's earlier jobs have finished. At most one job waits; further runs are skipped.
     */
    'bufferOne',
    /** Each new job waits until the schedule's earlier jobs have finished, so the jobs run one after another. */
    'bufferAll',
    /**
     * The schedule's unfinished earlier jobs are cancelled, and get their usual grace period to stop. The new job starts
     * when those jobs have ended.
     */
    'cancelOther',
    /**
     * The schedule's unfinished earlier jobs are killed without a grace period. The new job starts when they have ended.
     */
    'terminateOther',
    /** The new job starts immediately, even if earlier jobs of the schedule are still running. */
    'allowAll',
    /** The new run is skipped if the schedule's latest unfinished job has never started. Otherwise it starts at once. */
    'skipIfPending',
  ),
);
/** What happens when a schedule is due while one of its earlier jobs is unfinished. */
export type OverlapPolicy = ValueOf<typeof overlapPolicy>;

/** Whether the policy lets a run start beside the runs that have already started. */
export function letsRunsOverlap(policy: OverlapPolicy | undefined): boolean {
  return policy === 'allowAll' || policy === 'skipIfPending';
}

const catchUpPolicy = word(
  /** Skips all overdue runs: a scheduled run that could not start on time never starts. */
  'none',
  /** An overdue run is started only if no newer run of the schedule is due. Otherwise it is skipped. */
  'latest',
  /** Every scheduled run that could not start on time is started late. */
  'all',
  /** Runs that are overdue by at most `catchUpWindowMs` are started. Older runs are recorded as missed. */
  'window',
);
/** What happens to scheduled runs that are overdue because the cluster had no leader when they were due. */
export type CatchUpPolicy = ValueOf<typeof catchUpPolicy>;

/** Whether the policy fires several missed times, and not only the newest. */
export function firesMissedTimes(policy: CatchUpPolicy): boolean {
  return policy === 'all' || policy === 'window';
}

/**
 * The `timing` of a schedule that is never due, and runs only when it is triggered. Available since feature level 10.
 */
export const ON_REQUEST_TIMING = 'onRequest';

const firingRules = record({
  /**
   * The text that says when the schedule is due, such as a cron expression. The state machine never parses this text.
   * The leader computes the scheduled times, and writes only those times to the log. That keeps calendars and time zone
   * data out of the replicated state.
   */
  timing: sinceIf(10, (timing) => timing === ON_REQUEST_TIMING, text),
  overlap: overlapPolicy,
  catchUp: catchUpPolicy,
  /**
   * How long after its scheduled time a run may still be started. Used only by the catch-up policy `window`, and 0 for
   * the other policies.
   */
  catchUpWindowMs: count,
  /**
   * The longest random delay (jitter) added to a run, 0 to 24 h. The actual delay is derived from a hash of the
   * schedule id and the run's scheduled time.
   */
  jitterMs: count,
  /** No runs are scheduled before this time. */
  startAtMs: optional(integer),
  /** No runs are scheduled after this time. */
  endAtMs: optional(integer),
});

/**
 * The deadline for one of the schedule's jobs to succeed, in milliseconds after a run was due. If no job has succeeded
 * by then, the schedule counts as late.
 */
const lateMs = added(since(8, count));

/** The name of a set of working days. Runs on other days are skipped or moved. */
const workdays = added(since(10, text));

/** The parameters of the schedule's job. If present, the list is not empty. */
const params = added(since(10, list(parameter)));

const webhook = added(since(10, webhookSpec));

/** How many of the schedule's last runs are kept. Absent for the default, `DEFAULT_KEEP_RUNS`. */
const keepRuns = added(since(13, count), 'keepRuns');

/** The time zone of the runs' dates, in a schedule that runs only on request. Absent for UTC. */
const timeZone = added(since(13, text), 'timeZone');

/** The working day to which a run on a day off moves. Absent if such runs are skipped. */
const onDayOff = added(since(13, word('next', 'previous')), 'onDayOff');

/** The number of jobs, counted from the schedule's creation, after which its timer stops. */
const maxRuns = added(since(17, count), 'maxRuns');

export const scheduleRules = record({
  ...firingRules.fields,
  lateMs,
  workdays,
  params,
  webhook,
  keepRuns,
  timeZone,
  onDayOff,
  maxRuns,
  description,
});
/** The part of a schedule's definition that says when and how it runs. It leaves out the job to submit. */
export type ScheduleRules = ValueOf<typeof scheduleRules>;

export const scheduleSpec = record({
  ...firingRules.fields,
  /** The job to submit each time the schedule is due. */
  job: jobSpec,
  lateMs,
  workdays,
  params,
  webhook,
  keepRuns,
  timeZone,
  onDayOff,
  maxRuns,
  description,
});
/** A schedule's full definition, validated and with its defaults filled in. */
export type ScheduleSpec = ValueOf<typeof scheduleSpec>;

export const FIRING_OUTCOMES = ['fired', 'caughtUp', 'skipped', 'missed', 'notTaken'] as const;
export const firingOutcome = word(...FIRING_OUTCOMES);
/**
 * What happened to a scheduled run. `fired` and `caughtUp` (started late) created a job. `skipped` means that the
 * overlap policy, a limit or a day off prevented the run, and `missed` that it was too late. `notTaken` covers a period
 * whose runs were dropped because the schedule was paused, redefined or restored.
 */
export type FiringOutcome = ValueOf<typeof firingOutcome>;

export const FIRING_REASONS = [
  /** The run was due, and its job was created without having to wait for other jobs. */
  'due',
  /** The run's job was created, but has to wait until the schedule's earlier jobs have finished. */
  'waitsForOthers',
  /** The run cancelled the schedule's earlier jobs. The run's own job waits until those jobs have stopped. */
  'endsOthers',
  'overlap',
  'bufferFull',
  'tooManyJobs',
  /**
   * The run was skipped because it was overdue, and the schedule is set not to start overdue runs (catch-up policy
   * `none`).
   */
  'late',
  /** The run was skipped because it was overdue, and a newer run of the schedule replaced it. */
  'superseded',
  'outsideWindow',
  'paused',
  'redefined',
  /**
   * The run was dropped because it was due while the cluster was paused. A cluster is paused after it is restored from
   * a backup.
   */
  'restored',
  /** The run was skipped because its day is not one of the schedule's working days. */
  'dayOff',
] as const;
export const firingReason = word(...FIRING_REASONS);
export type FiringReason = ValueOf<typeof firingReason>;

export const firingDecision = record({
  origin: firingOrigin,
  outcome: firingOutcome,
  reason: firingReason,
  /**
   * The period that this entry of the schedule's history covers. Normally, `fromMs` and `throughMs` are the scheduled
   * times of the entry's first and last run. For the outcome `notTaken`, the entry covers all runs that were dropped
   * after `fromMs`, up to and including `throughMs`.
   */
  fromMs: integer,
  throughMs: integer,
  /**
   * The number of scheduled runs that this entry of the schedule's history describes. Runs that were dropped, for
   * example while the schedule was paused, are not counted. So the number is 0 for the outcome `notTaken`.
   */
  count,
  /** The id of the job that the run created. Set only if the outcome is `fired` or `caughtUp`. */
  jobId: orUndefined(text),
  decidedAtMs: count,
  /** The set of working days that left these runs out. Set only if the reason is `dayOff`. */
  workdays: added(text),
  /** The day off from which the run was moved. Set only if the run created a job. Available since feature level 13. */
  movedFrom: added(text, 'movedFrom'),
});
/**
 * One entry in a schedule's history: the outcome of one scheduled run, or of consecutive runs with the same outcome.
 */
export type FiringDecision = ValueOf<typeof firingDecision>;

export const timerProgress = record({
  /** The last time that was due on a working day, whether or not it created a job. */
  nominalMs: integer,
  /** The latest date whose own time has been due, on that day or on another. Defaults to the day of `nominalMs`. */
  originalDate: optional(text),
});
/** How far the timer has come, in a schedule that moves its runs or once did. Available since feature level 13. */
export type TimerProgress = ValueOf<typeof timerProgress>;

export const scheduleResults = record({
  /** The result of the schedule's most recently finished job. */
  lastResult: optional(
    record({
      jobId: text,
      state: jobState,
      finishedAtMs: count,
      allowedFailures: added(count, 'allowedFailures'),
      expectedError: added(only(true), 'expectedError'),
    }),
  ),
  lastSuccessMs: optional(count),
  /**
   * When the schedule's timing (its cron expression or interval) or its `lateMs` deadline last changed. The schedule
   * counts as late if a run has no success within `lateMs`. That check ignores runs that were due before this time.
   */
  measuredFromMs: optional(count),
  /**
   * The runs that were due up to this time don't make the schedule late. Unlike `lastSuccessMs`, it isn't moved to the
   * present by a success for another day or with other parameters. Available since feature level 13.
   */
  coveredThroughMs: added(integer, 'coveredThroughMs'),
});
/** A summary of how a schedule's jobs have ended. Available since feature level 8. */
export type ScheduleResults = ValueOf<typeof scheduleResults>;

/**
 * Returns the time from which a schedule is checked for lateness. The schedule counts as late if a run is due after
 * this time, and no job succeeds within the schedule's `lateMs` deadline.
 */
export function successOwedAfterMs({ createdAtMs, results }: Pick<ScheduleRecord, 'createdAtMs' | 'results'>): number {
  return Math.max(createdAtMs, results?.coveredThroughMs ?? results?.lastSuccessMs ?? 0, results?.measuredFromMs ?? 0);
}

export interface ScheduleRecord {
  readonly scheduleId: string;
  readonly spec: ScheduleSpec;
  /**
   * A version number that changes when the schedule is redefined, paused or resumed. Running the schedule doesn't
   * change the number. A schedule id never gets the same number twice.
   */
  readonly revision: number;
  readonly paused: boolean;
  readonly pauseReason: string;
  readonly createdAtMs: number;
  readonly changedAtMs: number;
  readonly principal: string;
  /** Who defined the schedule and in which file, as reported by the client. Undefined if not reported. */
  readonly source: JobSource | undefined;
  /** Every run scheduled at or before this time has been handled: started, skipped or missed. */
  readonly decidedThroughMs: number;
  readonly progress?: TimerProgress | undefined;
  /** The number of scheduled runs with each outcome since the schedule was created. */
  readonly counts: Readonly<Record<CountedOutcome, number>>;
  /** How many commands of backfills the schedule has applied since feature level 19. Unset if there were none. */
  readonly backfillCount?: number;
  readonly results?: ScheduleResults | undefined;
  readonly previousWebhookKey?: PreviousWebhookKey | undefined;
  /** The verified requests to the webhook that started no job. Available since feature level 13. */
  readonly refusedDeliveries?: RefusedDeliveries | undefined;
  /** How often the state machine knows the schedule to run. Unset if no command has told it since feature level 14. */
  readonly frequency?: Frequency;
  /** The outcomes of the most recent scheduled runs, oldest first; at most {@link MAX_KEPT_DECISIONS}. */
  readonly ledger: readonly FiringDecision[];
}

/** Whether the schedule has submitted as many jobs as its `maxRuns` allows. */
export function hasReachedMaxRuns(
  { maxRuns = Infinity }: Pick<ScheduleRules, 'maxRuns'>,
  { fired, caughtUp }: ScheduleRecord['counts'],
): boolean {
  return fired + caughtUp >= maxRuns;
}

export type CountedOutcome = Exclude<FiringOutcome, 'notTaken'>;

/** Unfinished jobs of a schedule, in order of id. */
export interface ScheduleJobs {
  /**
   * The schedule's unfinished jobs that are not queued behind its earlier jobs. Such a job may be running, ready,
   * delayed or waiting for a retry.
   */
  readonly active: readonly JobId[];
  /** `active` lists only the oldest 1,000 jobs. This is the number of the others, if there are any. */
  readonly moreActive?: number;
  /** The oldest 2,000 of the schedule's jobs that wait for their turn, behind those in `active`. */
  readonly waiting: readonly JobId[];
  /** The oldest 2,000 of the runs that have given up their turn to wait for other runs, if there are any. */
  readonly withoutTurn?: readonly JobId[];
}

/** The highest `maxRunning` of a backfill. */
export const MAX_BACKFILL_RUNNING = 1_000;

/** The most entries kept in a schedule's history of runs. */
export const MAX_KEPT_DECISIONS = 50;

/**
 * The most regular runs of a schedule that may wait for their turn, unless its timer must fire every time. Below feature
 * level 19, backfills have this limit too. All replicas must use the same limit, so changing it needs a new feature level.
 */
export const MAX_WAITING_FIRINGS = 1_000;

/**
 * The most scheduled runs that one command in the replicated log may carry. The limit keeps the command quick to apply.
 */
export const MAX_FIRINGS_PER_COMMAND = 1_000;

/**
 * The longest delay after which a scheduled run still counts as on time. It is long enough to cover a change of leader.
 * All replicas must use the same value, so changing it needs a new feature level.
 */
export const ON_TIME_MS = 10_000;
