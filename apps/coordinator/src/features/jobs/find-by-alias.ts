import { matchesFilter, stepsOf } from '@synod/jobs';
import type { JobFilter, JobRecord, JobsView } from '@synod/jobs';
import type { FindJob } from '../../kernel/state/job-lookup.js';

/** Returns the job or step whose alias is the filter's unique key, if it matches the rest of the filter. */
export async function findByAlias(
  view: Pick<JobsView, 'idempotencyKeys'>,
  findJob: FindJob,
  { uniqueKey: alias, ...filter }: JobFilter,
): Promise<JobRecord | undefined> {
  const holderId = alias && view.idempotencyKeys.holderOfAlias(filter.queue, alias);
  const holder = holderId ? await findJob(holderId) : undefined;
  const step = holder && stepsOf(holder.spec).find(({ job }) => job.alias === alias && job.queue === filter.queue);
  const job = step ? await findJob(`${holderId}.${step.name}`) : holder;
  return job && matchesFilter(job, { ...filter, childJobs: true }) ? job : undefined;
}
