import type { JobId, JobState } from '../../model/records/jobs/job.js';

export type OutdatedCause =
  /** A day that the run has used has an unfinished run. */
  | 'runsAgain'
  /** That day has succeeded again since. */
  | 'ranAgain'
  /** That day no longer stands as succeeded. */
  | 'failed'
  /** The run went on without the day, as the first or by a signal, and the day has succeeded since. */
  | 'arrived'
  /** That day is unchanged, but one of its runs is outdated itself. */
  | 'outdated';

/** A day of a schedule that runs have waited for. */
export interface UsedDay {
  readonly scheduleId: string;
  readonly date: string;
}

/** The day of a schedule that makes a run outdated. */
export interface ChangedDay extends UsedDay {
  readonly cause: OutdatedCause;
}

export interface Outdated extends ChangedDay {
  /** True if a later run, finished or not, stands for the same time. Never true for a run that doesn't count. */
  readonly replaced: boolean;
}

/** The latest finished run for one time of a schedule, which has succeeded and is outdated. */
export interface OutdatedRun {
  readonly date: string;
  readonly nominalMs: number;
  readonly jobId: JobId;
  readonly outdated: Outdated;
}

/** A run that has used a day, or has gone on without it. `scheduleId` and `date` are the run's own. */
export interface DayUser {
  readonly scheduleId: string;
  readonly date: string;
  readonly nominalMs: number;
  readonly jobId: JobId;
  /** `succeeded`, or the state of an unfinished run. */
  readonly state: JobState;
  /** True if a later run for the same time is unfinished. */
  readonly replaced: boolean;
}

/** Why a step of a run gets no job, although the steps that it depends on have ended. */
export interface HeldStep {
  /** The name of the step that is held back. */
  readonly step: string;
  /** The name of the finished `wait` step. A signal for that step lets the run go on. */
  readonly wait: string;
  /** The day that no longer stands as succeeded. */
  readonly scheduleId: string;
  readonly date: string;
  /** When the step fails. Undefined if the wait has no timeout. */
  readonly untilMs: number | undefined;
}
