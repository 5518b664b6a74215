import { pageTokenToWire, specBytesBound, summaryOf } from '@synod/contracts';
import type { ListJobsQuery } from '@synod/contracts';
import type { AttemptRecord, JobRecord, JobsView } from '@synod/jobs';
import type { History } from './history.js';

export interface ListJobsModules {
  readonly view: Pick<JobsView, 'findJobs' | 'job'>;
  readonly history: Pick<History, 'list'>;
}

/** How many active jobs are scanned before yielding to the event loop: a few milliseconds of work. */
const SCANNED_AT_ONCE = 10_000;
/** The size limit of a page. Messages between client and coordinator may have 8 MiB. */
const MAX_PAGE_BYTES = 4 * 1024 * 1024;
const ATTEMPT_FRAME_BYTES = 300;

export interface JobsPage {
  readonly jobs: readonly JobRecord[];
  readonly nextPageToken: string;
}

/** Returns a page of active and finished jobs as one list, newest first. A short page need not be the last. */
export async function listJobs(
  modules: ListJobsModules,
  query: ListJobsQuery,
  isVisible: (job: JobRecord) => boolean = () => true,
): Promise<JobsPage> {
  const { filter, limit, beforeJobId, summary } = query;
  // Read the active jobs first: a job that moves to the history meanwhile is then found twice instead of missed.
  const active = await activeJobs(modules.view, query);
  const { records, nextBeforeJobId: seenThrough } = await modules.history.list(filter, beforeJobId, limit);
  // A retried job is active again, so its history record is stale.
  const retired = records.filter(({ jobId }) => modules.view.job(jobId) === undefined);
  const found = merged(active, retired).filter(({ jobId }) => seenThrough === undefined || jobId >= seenThrough);
  const all = summary ? found.map(summaryOf) : found;
  const jobs = all.slice(0, fitting(all, limit));
  const isCut = jobs.length === limit || jobs.length < all.length;
  // Check visibility on the full record, because a summary omits the steps and their queues.
  const visible = jobs.filter((_, at) => isVisible(found[at] as JobRecord));
  return { jobs: visible, nextPageToken: pageTokenToWire(isCut ? jobs.at(-1)?.jobId : seenThrough) };
}

/**
 * Scans the active jobs in batches, yielding to the event loop between them. Labels and waiting jobs are not indexed,
 * so a filter may have to scan a million jobs.
 */
async function activeJobs(view: ListJobsModules['view'], query: ListJobsQuery): Promise<readonly JobRecord[]> {
  const found: JobRecord[] = [];
  for (let before = query.beforeJobId; ;) {
    const { jobs, next } = view.findJobs(query.filter, before, query.limit - found.length, SCANNED_AT_ONCE);
    found.push(...jobs);
    if (next === undefined || found.length >= query.limit) return found;
    before = next;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/**
 * Merges both lists, newest first. Removes duplicates: a job that moved to the history between the reads is in both.
 */
function merged(active: readonly JobRecord[], retired: readonly JobRecord[]): readonly JobRecord[] {
  const byId = new Map([...retired, ...active].map((job) => [job.jobId, job]));
  return [...byId.values()].sort((a, b) => (a.jobId < b.jobId ? 1 : -1));
}

/** Returns how many of the jobs fit on a page, by count and by size. The first job fits whatever its size. */
export function fitting(jobs: readonly JobRecord[], limit: number): number {
  let bytes = 0;
  for (const [index, job] of jobs.entries()) {
    bytes += specBytesBound(job.spec) + job.attempts.reduce((sum, attempt) => sum + attemptBytes(attempt), 0);
    if (index === limit || (index > 0 && bytes > MAX_PAGE_BYTES)) return index;
  }
  return jobs.length;
}

function attemptBytes({ end }: AttemptRecord): number {
  if (end === undefined) return ATTEMPT_FRAME_BYTES;
  const outputs = end.result.length + end.stdoutTail.length + end.stderrTail.length;
  return ATTEMPT_FRAME_BYTES + outputs + 3 * end.message.length;
}
