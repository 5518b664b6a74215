import type { JobRecord, JobsView } from '@synod/jobs';
import { isFinal } from '../../kernel/state/job-lookup.js';

/** Whether a job has ended without success, and can't be retried because one of its bundles is no longer stored. */
export function lacksFiles({ bundles }: Pick<JobsView, 'bundles'>, job: JobRecord): boolean {
  return isFinal(job) && job.state !== 'succeeded' && bundles.refusalOfRetry(job.spec) !== undefined;
}
