import { firingOrigin, jobSpec, jobState } from '../jobs/job.js';
import type { JobId, JobSource } from '../jobs/job.js';
import { added, count, integer, optional, orUndefined, text, word } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

export const overlapPolicy = word(
  /** The new firing is skipped. */
  'skip',
  /** The new job starts when the others have finished. At most one job waits, and further firings are skipped. */
  'bufferOne',
  /** All new jobs wait, and start one after another. */
  'bufferAll',
  /** The other jobs are cancelled with their grace period, and the new job starts when they have finished. */
  'cancelOther',
  /** Like `cancelOther`, but without a grace period. */
  'terminateOther',
  /** The new job starts immediately, alongside the others. */
  'allowAll',
);
/** What happens to a firing while a job of an earlier one is unfinished. */
export type OverlapPolicy = ValueOf<typeof overlapPolicy>;

const catchUpPolicy = word(
  /** All late times are missed. */
  'none',
  /** The newest late time fires, unless an on-time firing follows it. The other late times are missed. */
  'latest',
  /** All late times fire. */
  'all',
  /** Times that are late by at most `catchUpWindowMs` fire. The others are missed. */
  'window',
);
/** What happens to nominal times that are decided late, because no leader was there in time. */
export type CatchUpPolicy = ValueOf<typeof catchUpPolicy>;

const firingRules = record({
  /**
   * When the schedule is due. Opaque to the state machine: the leader computes nominal times from it and only those
   * enter the log, so calendars and time zone data are not part of the replicated state.
   */
  timing: text,
  overlap: overlapPolicy,
  catchUp: catchUpPolicy,
  /** For the `window` policy: how late a firing may be. 0 for other policies. */
  catchUpWindowMs: count,
  /**
   * Each firing is delayed by up to this duration, spread evenly by a hash of schedule id and nominal time. 0 to 24 h.
   */
  jitterMs: count,
  /** The schedule has no nominal times before this time. */
  startAtMs: optional(integer),
  /** The schedule has no nominal times after this time. */
  endAtMs: optional(integer),
});

/**
 * The schedule counts as late if none of its jobs has succeeded this long after a nominal time. From feature level 8.
 */
const lateMs = added(count);

export const scheduleRules = record({ ...firingRules.fields, lateMs });
/** A schedule's definition without its job. */
export type ScheduleRules = ValueOf<typeof scheduleRules>;

export const scheduleSpec = record({
  ...firingRules.fields,
  /** The job that each firing submits. */
  job: jobSpec,
  lateMs,
});
/** A schedule as set, validated and with its defaults filled in. */
export type ScheduleSpec = ValueOf<typeof scheduleSpec>;

export const FIRING_OUTCOMES = ['fired', 'caughtUp', 'skipped', 'missed', 'notTaken'] as const;
export const firingOutcome = word(...FIRING_OUTCOMES);
/**
 * The outcome of a nominal time. `fired` and `caughtUp` (fired late) created a job. `skipped` was prevented by the
 * overlap policy or a limit, and `missed` was too late. `notTaken` covers a span that was passed over because the
 * schedule was paused, redefined or restored.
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
  /** The time was late, and the catch-up policy is `none`. */
  'late',
  /** The time was late, and a newer nominal time takes its place. */
  'superseded',
  'outsideWindow',
  'paused',
  'redefined',
  /** The group was restored from a backup, and held until now. */
  'restored',
] as const;
export const firingReason = word(...FIRING_REASONS);
export type FiringReason = ValueOf<typeof firingReason>;

export const firingDecision = record({
  origin: firingOrigin,
  outcome: firingOutcome,
  reason: firingReason,
  /** The first and last nominal time. For `notTaken`, the span from `fromMs` (exclusive) to `throughMs` (inclusive). */
  fromMs: integer,
  throughMs: integer,
  /** The number of nominal times. 0 for `notTaken`, whose times are not counted. */
  count,
  /** The job that was created, for `fired` and `caughtUp`. */
  jobId: orUndefined(text),
  decidedAtMs: count,
});
/** One line of a schedule's ledger: one nominal time, or several consecutive times with the same outcome. */
export type FiringDecision = ValueOf<typeof firingDecision>;

export const scheduleResults = record({
  /** The result of the schedule's most recently finished job. */
  lastResult: optional(record({ jobId: text, state: jobState, finishedAtMs: count })),
  lastSuccessMs: optional(count),
  /** When the timing or `lateMs` last changed. Earlier nominal times can't make the schedule late. */
  measuredFromMs: optional(count),
});
/** The results of a schedule's jobs. From feature level 8. */
export type ScheduleResults = ValueOf<typeof scheduleResults>;

/** Returns the time from which lateness is measured: the first nominal time after it needs a successful job. */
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
  /** Nominal times up to and including this one are decided. */
  readonly decidedThroughMs: number;
  /** The number of nominal times with each outcome since the schedule was created. */
  readonly counts: Readonly<Record<CountedOutcome, number>>;
  readonly results?: ScheduleResults | undefined;
  /** The last decisions, oldest first; at most {@link MAX_KEPT_DECISIONS}. */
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

/** The most ledger lines kept in a schedule's record. */
export const MAX_KEPT_DECISIONS = 50;

/**
 * The most jobs of one schedule that the overlap policy buffers. Further firings are skipped. Changing it needs a new
 * feature level.
 */
export const MAX_WAITING_FIRINGS = 1_000;

/** The most nominal times in one command, which keeps each apply short. */
export const MAX_FIRINGS_PER_COMMAND = 1_000;

/**
 * A firing decided within this delay counts as on time, which allows for a change of leader. Changing it needs a new
 * feature level.
 */
export const ON_TIME_MS = 10_000;
