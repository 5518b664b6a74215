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
  /** Only the newest overdue run is started, and not even that one if an on-time run follows it. */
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
   * The longest random delay of a run, 0 to 24 h. Each run's delay is a hash of the schedule id and its scheduled time.
   */
  jitterMs: count,
  /** No runs are scheduled before this time. */
  startAtMs: optional(integer),
  /** No runs are scheduled after this time. */
  endAtMs: optional(integer),
});

/**
 * The schedule counts as late if none of its jobs has succeeded this long after a run was due. From feature level 8.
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
  /** The job was created normally. */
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
  /** The run was due while the cluster was on hold after a restore from a backup. */
  'restored',
] as const;
export const firingReason = word(...FIRING_REASONS);
export type FiringReason = ValueOf<typeof firingReason>;

export const firingDecision = record({
  origin: firingOrigin,
  outcome: firingOutcome,
  reason: firingReason,
  /**
   * The first and last scheduled time covered. For `notTaken`, the period after `fromMs`, up to and including
   * `throughMs`.
   */
  fromMs: integer,
  throughMs: integer,
  /** The number of scheduled runs covered. 0 for `notTaken`, whose runs are not counted. */
  count,
  /** The job that was created, for `fired` and `caughtUp`. */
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
  /** When the timing or `lateMs` last changed. Runs that were due earlier can't make the schedule count as late. */
  measuredFromMs: optional(count),
});
/** The results of a schedule's jobs. From feature level 8. */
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
  /** Changes when the schedule is redefined, paused or resumed, but not when it fires. Never repeats for one id. */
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
  /** The jobs that are not held back by the overlap policy. They may be running, ready, delayed or backing off. */
  readonly active: readonly JobId[];
  /** The jobs that wait for the active jobs to finish. */
  readonly waiting: readonly JobId[];
}

/** The most entries kept in a schedule's history of runs. */
export const MAX_KEPT_DECISIONS = 50;

/**
 * The most jobs of one schedule that may wait for its earlier jobs to finish. Further runs are skipped. Changing this
 * limit needs a new feature level.
 */
export const MAX_WAITING_FIRINGS = 1_000;

/** The most scheduled runs in one command. The limit keeps the command quick to apply. */
export const MAX_FIRINGS_PER_COMMAND = 1_000;

/**
 * A scheduled run counts as on time if it is handled within this delay, which is long enough for a change of leader.
 * Changing this value needs a new feature level.
 */
export const ON_TIME_MS = 10_000;
