import { shownJob } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import type { FindJob } from '../kernel/state/job-lookup.js';

/** Extends `findJob` to return jobs as `shownView` does: a prefetched job that waits for a slot is `ready`. */
export function findingShown(view: Pick<JobsView, 'prefetching'>, findJob: FindJob): FindJob {
  return async (jobId) => shownJob(view, await findJob(jobId));
}
