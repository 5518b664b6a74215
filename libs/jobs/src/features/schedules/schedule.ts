import { firingOrigin, jobSpec, jobState } from '../jobs/job.js';
import type { JobId, JobSource } from '../jobs/job.js';
import { added, count, integer, optional, orUndefined, text, word } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

export const overlapPolicy = word(
  /** It is skipped. */
  'skip',
  /** It starts when the others have finished; one waits at the most, further ones are skipped. */
  'bufferOne',
  /** All wait, and start one after another. */
  'bufferAll',
  /** The others are cancelled, with their grace; it starts when they have ended. */
  'cancelOther',
  /** As `cancelOther`, without grace. */
  'terminateOther',
  /** It starts at once, beside them. */
  'allowAll',
);
/** What happens to a firing while a job of an earlier one is unfinished. */
export type OverlapPolicy = ValueOf<typeof overlapPolicy>;

const catchUpPolicy = word(
  /** They are missed. */
  'none',
  /** The newest of them fires, unless one that is on time follows; the others are missed. */
  'latest',
  /** Each fires. */
  'all',
  /** Those not later than the window fire, the others are missed. */
  'window',
);
/** What happens to nominal times that are decided late, because no leader was there in time. */
export type CatchUpPolicy = ValueOf<typeof catchUpPolicy>;

const firingRules = record({
  /**
   * When it is due. Opaque here: whoever leads computes nominal times from it, and only those enter the log, so that neither
   * calendars nor time zone data are part of the replicated state.
   */
  timing: text,
  overlap: overlapPolicy,
  catchUp: catchUpPolicy,
  /** With `window`: how late a firing may be; else 0. */
  catchUpWindowMs: count,
  /** Each firing is put off by up to this, evenly, by a hash of the schedule's id and its nominal time; 0 to 24 h. */
  jitterMs: count,
  /** No nominal time before this. */
  startAtMs: optional(integer),
  /** No nominal time after this. */
  endAtMs: optional(integer),
});

/** It is late when no job of it has succeeded this long after a nominal time. From feature level 8. */
const lateMs = added(count);

export const scheduleRules = record({ ...firingRules.fields, lateMs });
/** What is set of a schedule, but for its job. */
export type ScheduleRules = ValueOf<typeof scheduleRules>;

export const scheduleSpec = record({
  ...firingRules.fields,
  /** What each firing submits. */
  job: jobSpec,
  lateMs,
});
/** A schedule as set, validated and with its defaults filled in. */
export type ScheduleSpec = ValueOf<typeof scheduleSpec>;

export const FIRING_OUTCOMES = ['fired', 'caughtUp', 'skipped', 'missed', 'notTaken'] as const;
export const firingOutcome = word(...FIRING_OUTCOMES);
/**
 * What became of nominal times. `fired` and `caughtUp` (late) made a job; `skipped` met its overlap policy or a limit, `missed` was
 * too late; `notTaken` is a stretch in which none was decided, because the schedule was paused or was another.
 */
export type FiringOutcome = ValueOf<typeof firingOutcome>;

export const FIRING_REASONS = [
  /** As it should be. */
  'due',
  /** The job waits for those that run. */
  'waitsForOthers',
  /** Others were told to end; the job waits for that. */
  'endsOthers',
  'overlap',
  'bufferFull',
  'tooManyJobs',
  /** Late, and the policy takes nothing that is late. */
  'late',
  /** Late, and a newer one takes its place. */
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
  /** The first and the last nominal time; of `notTaken`, the stretch from (exclusive) to (inclusive). */
  fromMs: integer,
  throughMs: integer,
  /** How many nominal times; 0 of `notTaken`, which nobody counted. */
  count,
  /** Of what was fired or caught up. */
  jobId: orUndefined(text),
  decidedAtMs: count,
});
/** One line of a schedule's ledger: one nominal time, or several in a row of which the same is true. */
export type FiringDecision = ValueOf<typeof firingDecision>;

export const scheduleResults = record({
  /** Of its job that ended last. */
  lastResult: optional(record({ jobId: text, state: jobState, finishedAtMs: count })),
  lastSuccessMs: optional(count),
  /** When its times or `lateMs` were last changed: earlier nominal times can't make it late. */
  measuredFromMs: optional(count),
});
/** What became of a schedule's jobs. From feature level 8. */
export type ScheduleResults = ValueOf<typeof scheduleResults>;

/** The first nominal time after this one needs a success, or the schedule will be late. */
export function successOwedAfterMs({ createdAtMs, results }: Pick<ScheduleRecord, 'createdAtMs' | 'results'>): number {
  return Math.max(createdAtMs, results?.lastSuccessMs ?? 0, results?.measuredFromMs ?? 0);
}

export interface ScheduleRecord {
  readonly scheduleId: string;
  readonly spec: ScheduleSpec;
  /** Another with each change of the definition, of pausing too, and never used twice under one id; not with firings. */
  readonly revision: number;
  readonly paused: boolean;
  readonly pauseReason: string;
  readonly createdAtMs: number;
  readonly changedAtMs: number;
  readonly principal: string;
  /** Who defined it and in which file, as they said; undefined: they said nothing. */
  readonly source: JobSource | undefined;
  /** Nominal times up to and including this one are decided. */
  readonly decidedThroughMs: number;
  /** How many nominal times came to which end, since it was created. */
  readonly counts: Readonly<Record<CountedOutcome, number>>;
  readonly results?: ScheduleResults | undefined;
  /** The last decisions, oldest first; at most {@link MAX_KEPT_DECISIONS}. */
  readonly ledger: readonly FiringDecision[];
}

export type CountedOutcome = Exclude<FiringOutcome, 'notTaken'>;

/** Unfinished jobs of a schedule, in order of id. */
export interface ScheduleJobs {
  /** Those that run, or wait for anything but the others. */
  readonly active: readonly JobId[];
  /** Those that wait for the active ones to finish. */
  readonly waiting: readonly JobId[];
}

/** Lines of a ledger that are kept in a schedule's record. */
export const MAX_KEPT_DECISIONS = 50;

/** Jobs of one schedule that wait for others: what is above is skipped. A change needs a feature level. */
export const MAX_WAITING_FIRINGS = 1_000;

/** Nominal times in one command: an apply stays short. */
export const MAX_FIRINGS_PER_COMMAND = 1_000;

/** A firing decided within this of its time is on time: as long as a change of leader may take. A change needs a feature level. */
export const ON_TIME_MS = 10_000;
