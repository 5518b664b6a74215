import { compareText } from '../../../collections/compare.js';
import { FINAL_JOB_STATES } from './job.js';
import type { JobId, JobRecord, JobState } from './job.js';

/** What a list is sorted by, if not by submission: the time of finishing, the end of the wait, or the priority. */
export type JobSort = 'finished' | 'due' | 'priority';

/** The states in which a job has a place in each order. */
export const SORTED_STATES: Readonly<Record<JobSort, readonly JobState[]>> = {
  finished: [...FINAL_JOB_STATES],
  due: ['waiting'],
  priority: ['ready'],
};

/** A job's place in a sorted list. */
export interface RankedJob {
  readonly rank: number;
  readonly jobId: JobId;
}

/** Sorts by rank, and jobs of equal rank in the order of their submission. */
export function compareRanked(left: RankedJob, right: RankedJob): number {
  return left.rank - right.rank || compareText(left.jobId, right.jobId);
}

export function rankOf(job: JobRecord, sort: JobSort): number {
  switch (sort) {
    case 'finished':
      return job.finishedAtMs ?? 0;
    case 'due':
      return dueRank(job.waitsUntilMs);
    case 'priority':
      return priorityRank(job.spec.priority);
  }
}

/** A job whose wait has no end comes last. */
export function dueRank(waitsUntilMs: number | undefined): number {
  return waitsUntilMs || Number.MAX_SAFE_INTEGER;
}

/** The highest priority has the lowest rank. */
export function priorityRank(priority: number | undefined): number {
  return priority ? -priority : 0;
}
