import type { JobState, JobsView } from '@synod/jobs';

export type CountsView = Pick<JobsView, 'counts' | 'childCounts'>;

/** Counts jobs by state as job lists show them: a workflow or array counts once, and its child jobs don't count. */
export function listedJobCounts(view: CountsView): Record<JobState, number> {
  const counts = { ...view.counts() };
  for (const [state, count] of Object.entries(view.childCounts())) counts[state as JobState] -= count;
  return counts;
}
