import { pageTokenToWire, specBytesBound, summaryOf } from '@synod/contracts';
import type { ListJobsQuery } from '@synod/contracts';
import type { AttemptRecord, JobRecord, JobsView } from '@synod/jobs';
import type { History } from './history.js';

export interface ListJobsModules {
  readonly view: Pick<JobsView, 'findJobs' | 'job'>;
  readonly history: Pick<History, 'list'>;
}

/** Some milliseconds. */
const LOOKED_AT_ONCE = 10_000;
/** One page, in bytes; a message between client and coordinator may have 8 MiB. */
const MAX_PAGE_BYTES = 4 * 1024 * 1024;
const ATTEMPT_FRAME_BYTES = 300;

export interface JobsPage {
  readonly jobs: readonly JobRecord[];
  readonly nextPageToken: string;
}

/** A page of the jobs of the active state and of history as one list, newest first. It may be short and not the last. */
export async function listJobs(
  modules: ListJobsModules,
  query: ListJobsQuery,
  isVisible: (job: JobRecord) => boolean = () => true,
): Promise<JobsPage> {
  const { filter, limit, beforeJobId, summary } = query;
  // Asked for first: a job that retires meanwhile is in both, and not in neither.
  const active = await activeJobs(modules.view, query);
  const { records, nextBeforeJobId: seenThrough } = await modules.history.list(filter, beforeJobId, limit);
  // One that runs again is no longer what history knows of it.
  const retired = records.filter(({ jobId }) => modules.view.job(jobId) === undefined);
  const found = merged(active, retired).filter(({ jobId }) => seenThrough === undefined || jobId >= seenThrough);
  const all = summary ? found.map(summaryOf) : found;
  const jobs = all.slice(0, fitting(all, limit));
  const isCut = jobs.length === limit || jobs.length < all.length;
  // By the whole record: a summary has lost the steps, and their queues.
  const visible = jobs.filter((_, at) => isVisible(found[at] as JobRecord));
  return { jobs: visible, nextPageToken: pageTokenToWire(isCut ? jobs.at(-1)?.jobId : seenThrough) };
}

/** Labels and what waits are in no index: a million jobs are looked at in slices. */
async function activeJobs(view: ListJobsModules['view'], query: ListJobsQuery): Promise<readonly JobRecord[]> {
  const found: JobRecord[] = [];
  for (let before = query.beforeJobId; ;) {
    const { jobs, next } = view.findJobs(query.filter, before, query.limit - found.length, LOOKED_AT_ONCE);
    found.push(...jobs);
    if (next === undefined || found.length >= query.limit) return found;
    before = next;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/** Both newest first; a job that retires meanwhile may be in both. */
function merged(active: readonly JobRecord[], retired: readonly JobRecord[]): readonly JobRecord[] {
  const byId = new Map([...retired, ...active].map((job) => [job.jobId, job]));
  return [...byId.values()].sort((a, b) => (a.jobId < b.jobId ? 1 : -1));
}

/** How many of these make a page: one at least. */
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
