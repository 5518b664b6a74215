import { estimateShownJob, PAGE_MAX_BYTES, summaryOf } from '@synod/contracts';
import type { ListJobsQuery } from '@synod/contracts';
import { matchesFilter } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { JobsPage } from '../../kernel/history/list-jobs.js';
import type { CountLoaded } from '../../kernel/memory/read-memory.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';

/**
 * Returns a page of the jobs that a job's handler has called, in the order of its journal. The page token is a position
 * in that order. Jobs that were deleted or are no longer kept are left out.
 */
export async function listCalledJobs(
  findJob: FindJob,
  caller: JobRecord,
  query: ListJobsQuery,
  countLoaded?: CountLoaded,
): Promise<JobsPage> {
  const { parent: _, ...filter } = query.filter;
  const children = caller.journal?.entries.flatMap((entry) => entry.children ?? []) ?? [];
  const jobs: JobRecord[] = [];
  let bytes = 0;
  for (let position = Number(query.beforeJobId ?? 0); position < children.length; position += 1) {
    const jobId = children[position]?.jobId;
    const job = jobId === undefined ? undefined : await findJob(jobId);
    if (job === undefined || !matchesFilter(job, filter)) continue;
    const shown = query.summary ? summaryOf(job) : job;
    const shownBytes = estimateShownJob(shown);
    const isFull = jobs.length === query.limit || (jobs.length > 0 && bytes + shownBytes > PAGE_MAX_BYTES);
    if (isFull) return { jobs, nextPageToken: String(position) };
    jobs.push(shown);
    bytes += shownBytes;
    await countLoaded?.(shownBytes);
  }
  return { jobs, nextPageToken: '' };
}
