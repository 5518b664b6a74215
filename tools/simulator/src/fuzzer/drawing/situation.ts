import { FINAL_JOB_STATES, mintJobId } from '@synod/jobs';
import type { JobId, JobRecord, JobsView } from '@synod/jobs';
import type { Dice } from './dice.js';

/** The facts that an action can use when it draws its request. */
export interface Situation {
  readonly dice: Dice;
  readonly view: JobsView;
  readonly nowMs: number;
  /** The highest feature level that the log may rise to. */
  readonly maxFeatureLevel: number;
  /** The jobs in the state, and those that have just moved to the history. */
  readonly jobs: readonly JobRecord[];
  /** The jobs that the latest entries have changed. */
  readonly recentJobIds: readonly JobId[];
  /** If true, workflows and arrays have dozens of children, and workers dozens of attempts. */
  readonly isCrowded: boolean;
  /** If true, most actions are about schedules that wait for each other. */
  readonly hasPipelines: boolean;
}

const NO_JOB_ID = mintJobId(0, 1, 999);

/** Picks a job, usually one that `suits`. It prefers jobs that have just changed, so that much happens to the same job. */
export function someJob(
  { dice, jobs, recentJobIds }: Situation,
  suits: (job: JobRecord) => boolean,
): JobRecord | undefined {
  const suitable = dice.chance(0.95) ? jobs.filter(suits) : [];
  const recent = dice.chance(0.6) ? suitable.filter(({ jobId }) => recentJobIds.includes(jobId)) : [];
  return dice.pickIfAny(recent) ?? dice.pickIfAny(suitable) ?? dice.pickIfAny(jobs);
}

export function idOf(job: JobRecord | undefined): string {
  return job?.jobId ?? NO_JOB_ID;
}

export function isFinished({ state }: JobRecord): boolean {
  return FINAL_JOB_STATES.has(state);
}

/** Whether there is room for new jobs. The world stays small, at about a dozen unfinished jobs unless it is crowded. */
export function hasRoom({ view, isCrowded }: Situation): boolean {
  const { waiting, ready, assigned, running } = view.counts();
  return waiting + ready + assigned + running < (isCrowded ? 60 : 12);
}

/** Whether the job's attempt was prefetched, and has no recorded start. */
export function isPrefetched({ state, attempts }: JobRecord): boolean {
  return state === 'assigned' && attempts.at(-1)?.prefetched === true;
}
