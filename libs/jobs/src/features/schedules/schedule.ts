import { firingOrigin, jobSpec, jobState } from '../jobs/job.js';
import type { JobId, JobSource } from '../jobs/job.js';
import { added, count, integer, optional, orUndefined, text, word } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

export const overlapPolicy = word(
  /** The new run is skipped. */
  'skip',
  /**
   * The new job starts when the schedule's earlier jobs have finished. At most one job waits; further runs are skipped.
   */
  'bufferOne',
  /** All new jobs wait, and start one after another. */
  'bufferAll',
  /** The schedule's earlier jobs are cancelled with their grace period. The new job starts when they have finished. */
  'cancelOther',
  /** Like `cancelOther`, but without a grace period. */
  'terminateOther',
  /** The new job starts immediately, alongside the schedule's earlier jobs. */
  'allowAll',
);
/** What happens when a schedule is due while one of its earlier jobs is unfinished. */
export type OverlapPolicy = ValueOf<typeof overlapPolicy>;

const catchUpPolicy = word(
  /** No overdue run is started. */
  'none',
  /** Only the newest overdue run is started. If an on-time run is due as well, no overdue run is started. */
  'latest',
  /** All overdue runs are started. */
  'all',
  /** Runs that are overdue by at most `catchUpWindowMs` are started. Older runs are recorded as missed. */
  'window',
);
/** What happens to scheduled runs that are overdue because the cluster had no leader when they were due. */
export type CatchUpPolicy = ValueOf<typeof catchUpPolicy>;

const firingRules = record({
  /**
   * When the schedule is due. The state machine never parses this text. The leader computes the scheduled times from it
   * and writes only those to the log, so calendars and time zone data are not part of the replicated state.
   */
  timing: text,
  overlap: overlapPolicy,
  catchUp: catchUpPolicy,
  /** For the `window` catch-up policy: how overdue a run may be and still start. 0 for other policies. */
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
 * A deadline for success, in milliseconds after a run was due. If none of the schedule's jobs has succeeded by then,
 * the schedule counts as late. Available from feature level 8.
 */
const lateMs = added(count);

export const scheduleRules = record({ ...firingRules.fields, lateMs });
/** A schedule's definition without its job. */
export type ScheduleRules = ValueOf<typeof scheduleRules>;

export const scheduleSpec = record({
  ...firingRules.fields,
  /** The job to submit each time the schedule is due. */
  job: jobSpec,
  lateMs,
});
/** A schedule's full definition, validated and with its defaults filled in. */
export type ScheduleSpec = ValueOf<typeof scheduleSpec>;

export const FIRING_OUTCOMES = ['fired', 'caughtUp', 'skipped', 'missed', 'notTaken'] as const;
export const firingOutcome = word(...FIRING_OUTCOMES);
/**
 * What happened to a scheduled run. `fired` and `caughtUp` (started late) created a job. `skipped` means that the
 * overlap policy or a limit prevented the run, and `missed` that it was too late. `notTaken` covers a period whose runs
 * were dropped because the schedule was paused, redefined or restored.
 */
export type FiringOutcome = ValueOf<typeof firingOutcome>;

export const FIRING_REASONS = [
  /** The run was due, and its job was created without having to wait for other jobs. */
  'due',
  /** The job waits for the schedule's active jobs to finish. */
  'waitsForOthers',
  /** The schedule's other jobs were cancelled, and the new job waits for them to stop. */
  'endsOthers',
  'overlap',
  'bufferFull',
  'tooManyJobs',
  /** The run was overdue, and the catch-up policy is `none`. */
  'late',
  /** The run was overdue, and a newer run takes its place. */
  'superseded',
  'outsideWindow',
  'paused',
  'redefined',
  /** The run was due while the cluster was paused after being restored from a backup. */
  'restored',
] as const;
export const firingReason = word(...FIRING_REASONS);
export type FiringReason = ValueOf<typeof firingReason>;

export const firingDecision = record({
  origin: firingOrigin,
  outcome: firingOutcome,
  reason: firingReason,
  /**
   * `fromMs` and `throughMs` are the scheduled times of the first and last run that this entry describes. If the
   * outcome is `notTaken` (runs were dropped), they instead bound a period, which excludes `fromMs` and includes
   * `throughMs`.
   */
  fromMs: integer,
  throughMs: integer,
  /**
   * The number of scheduled runs that this entry describes. It is 0 for the outcome `notTaken`, because dropped runs
   * are not counted.
   */
  count,
  /** The id of the job that the run created. Set only if the outcome is `fired` or `caughtUp`. */
  jobId: orUndefined(text),
  decidedAtMs: count,
});
/**
 * One entry in a schedule's history: the outcome of one scheduled run, or of consecutive runs with the same outcome.
 */
export type FiringDecision = ValueOf<typeof firingDecision>;

export const scheduleResults = record({
  /** The result of the schedule's most recently finished job. */
  lastResult: optional(record({ jobId: text, state: jobState, finishedAtMs: count })),
  lastSuccessMs: optional(count),
  /**
   * When the schedule's timing or its `lateMs` deadline last changed. Runs that were due before this time are ignored
   * when deciding whether the schedule is late.
   */
  measuredFromMs: optional(count),
});
/** A summary of how a schedule's jobs have ended. Recorded only from feature level 8 on. */
export type ScheduleResults = ValueOf<typeof scheduleResults>;

/**
 * Returns the time from which lateness is measured. The schedule becomes late if a run is due after this time and no
 * job succeeds within `lateMs`.
 */
export function successOwedAfterMs({ createdAtMs, results }: Pick<ScheduleRecord, 'createdAtMs' | 'results'>): number {
  return Math.max(createdAtMs, results?.lastSuccessMs ?? 0, results?.measuredFromMs ?? 0);
}

export interface ScheduleRecord {
  readonly scheduleId: string;
  readonly spec: ScheduleSpec;
  /**
   * A version number that changes when the schedule is redefined, paused or resumed, but not when it runs. A number is
   * never reused for the same schedule id.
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
  /** The number of scheduled runs with each outcome since the schedule was created. */
  readonly counts: Readonly<Record<CountedOutcome, number>>;
  readonly results?: ScheduleResults | undefined;
  /** The outcomes of the most recent scheduled runs, oldest first; at most {@link MAX_KEPT_DECISIONS}. */
  readonly ledger: readonly FiringDecision[];
}

export type CountedOutcome = Exclude<FiringOutcome, 'notTaken'>;

/** Unfinished jobs of a schedule, in order of id. */
export interface ScheduleJobs {
  /**
   * The jobs that don't have to wait for the schedule's earlier jobs. They may be running, ready, delayed or waiting
   * for a retry.
   */
  readonly active: readonly JobId[];
  /** The jobs that wait for the active jobs to finish. */
  readonly waiting: readonly JobId[];
}

/** The most entries kept in a schedule's history of runs. */
export const MAX_KEPT_DECISIONS = 50;

/**
 * The most jobs of one schedule that may be queued behind that schedule's earlier jobs. At the limit, further runs are
 * skipped. All replicas must use the same limit, so changing it needs a new feature level.
 */
export const MAX_WAITING_FIRINGS = 1_000;

/** The most scheduled runs in one command. The limit keeps the command quick to apply. */
export const MAX_FIRINGS_PER_COMMAND = 1_000;

/**
 * The longest delay after which a scheduled run still counts as on time. It is long enough to cover a change of leader.
 * All replicas must use the same value, so changing it needs a new feature level.
 */
export const ON_TIME_MS = 10_000;
