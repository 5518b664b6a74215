import { withQuery } from '../api/paths.js';

/** The states of the jobs that a key's row counts as ready or running. */
const COUNTED_STATES = ['ready', 'assigned', 'running'];

/** The address of the list of all jobs with a limit key. Steps and array tasks stand in for their parents. */
export function jobsOfKey(limitKey: string): string {
  return withQuery('/jobs', { limitKey, childJobs: true });
}

/** The address of the list of the jobs that are counted for a limit key in one queue. */
export function countedJobsOfKey(limitKey: string, queue: string): string {
  return withQuery('/jobs', { queue, limitKey, states: COUNTED_STATES, childJobs: true });
}
