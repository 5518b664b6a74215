import type {
  CatchUpPolicy,
  DstRule,
  FiringDecision,
  FiringOutcome,
  JobState,
  OverlapPolicy,
} from './generated/api-types.js';
import type { JobSpec } from './types.js';

/** When a schedule is due: by a clock on the wall, or at even intervals. */
export type ScheduleTiming =
  | {
      /** Five fields, six with the second in front, or a macro such as `@daily`. */
      readonly cron: string;
      /** Of the IANA database; default UTC. */
      readonly timeZone?: string;
      /** What happens to times that the clock skips or shows twice; default `cron`: as Debian's cron does. */
      readonly dst?: DstRule;
    }
  | {
      /** Whole seconds, in milliseconds. */
      readonly everyMs: number;
      /** Due when (Unix time - offset) is a multiple of `everyMs`; default 0. */
      readonly offsetMs?: number;
    };

/** What a schedule is to be: when stands beside the job, as in job files. */
export type ScheduleDefinition = ScheduleTiming & Omit<ScheduleSpec, 'timing'>;

/** A schedule as it is told. It may be set again as it is. */
export interface ScheduleSpec {
  readonly timing: ScheduleTiming;
  /** What each firing submits. */
  readonly job: JobSpec;
  /** What happens to a firing while a job of an earlier one is unfinished; default `skip`. */
  readonly overlap?: OverlapPolicy;
  /** What happens to times that are decided more than 10 s late; default `latest`. */
  readonly catchUp?: CatchUpPolicy;
  /** With `window`. */
  readonly catchUpWindowMs?: number;
  /** Each firing is put off by up to this; default 0. */
  readonly jitterMs?: number;
  readonly startAtMs?: number;
  readonly endAtMs?: number;
  /** The schedule is late when no job of it has succeeded this long after a nominal time; default: it never is. */
  readonly lateMs?: number;
}

export interface Schedule {
  readonly scheduleId: string;
  readonly spec: ScheduleSpec;
  readonly revision: number;
  readonly paused: boolean;
  readonly pauseReason: string;
  readonly createdAtMs: number;
  readonly changedAtMs: number;
  readonly principal: string;
  /** Who defined it, such as `anna@web1`, and the file that it stood in, as they said; each may be empty. */
  readonly submitter: string;
  readonly file: string;
  readonly decidedThroughMs: number;
  readonly nextNominalMs: number | undefined;
  readonly counts: Readonly<Record<Exclude<FiringOutcome, 'notTaken'>, number>>;
  /** Of its job that ended last. */
  readonly lastResult?: { readonly jobId: string; readonly state: JobState; readonly finishedAtMs: number } | undefined;
  readonly lastSuccessMs?: number | undefined;
  /** Undefined when it isn't late. */
  readonly lateSinceMs?: number | undefined;
  /** Oldest first; empty in lists. */
  readonly ledger: readonly FiringDecision[];
  readonly activeJobIds: readonly string[];
  readonly waitingJobIds: readonly string[];
}

/** The times of one schedule. */
export interface CalendarRow {
  readonly scheduleId: string;
  /** Oldest first. `jobState` is undefined when there was no job, or history has dropped it. */
  readonly past: readonly (FiringDecision & { readonly jobState: JobState | undefined })[];
  /** The ledger is full, and knows nothing of times before this one. */
  readonly knownFromMs: number | undefined;
  /** The first 200; none while it is paused. */
  readonly comingMs: readonly number[];
  readonly moreComing: boolean;
}
