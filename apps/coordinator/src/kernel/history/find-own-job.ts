import type { JobId, JobRecord, JobsView } from '@synod/jobs';
import type { History } from './history.js';

/**
 * Finds a job in the state or in this coordinator's own history. The lookup takes part in the history's time slices, so
 * a loop that awaits one in each round can't block the event loop.
 */
export function findOwnJob(
  view: Pick<JobsView, 'job'>,
  history: Pick<History, 'find' | 'timeSlices'>,
  jobId: JobId,
): Promise<JobRecord | undefined> {
  return history.timeSlices.run(() => view.job(jobId) ?? history.find(jobId));
}
