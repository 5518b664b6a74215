import { estimateShownJob, leadingPage, PAGE_MAX_BYTES, pageTokenToWire, summaryOf } from '@synod/contracts';
import type { ListJobsQuery } from '@synod/contracts';
import { estimateBytes, listOrder, selectsFinishedJobs } from '@synod/jobs';
import type { FoundJobs, JobRecord, JobsView } from '@synod/jobs';
import type { CountLoaded } from '../memory/read-memory.js';
import { mapInSlices } from '../slices.js';
import type { History } from './history.js';
import { MAX_HELD_BYTES } from './read-sizes.js';

export interface ListJobsModules {
  readonly view: Pick<JobsView, 'findJobs' | 'job'>;
  readonly history: Pick<History, 'list' | 'timeSlices'>;
}

/** How many active jobs are scanned in one step, which takes a few milliseconds. */
const SCANNED_AT_ONCE = 2_000;
/** The first batch is smaller, so that a list of large jobs holds little while it waits for working memory. */
const SCANNED_FIRST = 250;
/** About how many bytes of jobs a later batch loads, judging by the jobs found so far. */
const LOADED_AT_ONCE_BYTES = 256 * 1024;

export interface ListJobsOptions {
  readonly isVisible?: (job: JobRecord) => boolean;
  /** Adds to a whole record what the reply shows beside it. */
  readonly annotate?: (job: JobRecord) => JobRecord;
  /** Ends the search of the active jobs early. The next page goes on from there. */
  readonly isOutOfTime?: () => boolean;
  readonly countLoaded?: CountLoaded;
}

export interface JobsPage {
  readonly jobs: readonly JobRecord[];
  readonly nextPageToken: string;
}

/**
 * Returns one page of a list that combines active and finished jobs, in the filter's order. More pages may follow even if this
 * page isn't full.
 */
export async function listJobs(
  modules: ListJobsModules,
  query: ListJobsQuery,
  { isVisible = () => true, annotate, isOutOfTime = () => false, countLoaded }: ListJobsOptions = {},
): Promise<JobsPage> {
  const { filter, limit, beforeJobId, summary } = query;
  // Read the active jobs before the history. A job that moves to the history between the two reads then appears in both
  // results. In the opposite order, it would appear in neither.
  const active = await activeJobs(modules, query, isOutOfTime, countLoaded);
  const { records, nextBeforeJobId } = selectsFinishedJobs(filter)
    ? await modules.history.list(filter, beforeJobId, limit, countLoaded)
    : { records: [], nextBeforeJobId: undefined };
  const order = listOrder(filter);
  // Either search may have stopped early. The page may only have jobs from the range that both have covered.
  const seenThrough = [active.next, nextBeforeJobId]
    .filter((jobId) => jobId !== undefined)
    .sort(order)
    .at(0);
  // Drop history records of jobs that are in the live state. A retried job is active again, so its history record is
  // out of date.
  const retired = records.filter(({ jobId }) => modules.view.job(jobId) === undefined);
  const found = merged(active.jobs, retired)
    .filter(({ jobId }) => seenThrough === undefined || order(jobId, seenThrough) <= 0)
    .sort((left, right) => order(left.jobId, right.jobId));
  const annotated = annotate === undefined ? found : await mapInSlices(found, annotate);
  const all = summary ? annotated.map(summaryOf) : annotated;
  const jobs = leadingPage(all.slice(0, limit), estimateShownJob);
  const isCut = jobs.length === limit || jobs.length < all.length;
  // Check the caller's access against each job's full record, not its summary. Seeing a workflow requires access to the
  // queues of all its steps, and the summary omits the steps.
  const visible = jobs.filter((_, at) => isVisible(found[at] as JobRecord));
  return { jobs: visible, nextPageToken: pageTokenToWire(isCut ? jobs.at(-1)?.jobId : seenThrough) };
}

/**
 * Returns the active jobs that match the query. Some filters, such as labels, have no index, so this may have to scan
 * millions of jobs. It therefore scans in batches, within the history's time slices.
 */
async function activeJobs(
  { view, history }: ListJobsModules,
  query: ListJobsQuery,
  isOutOfTime: () => boolean,
  countLoaded: CountLoaded | undefined,
): Promise<FoundJobs> {
  const found: JobRecord[] = [];
  let before = query.beforeJobId;
  let bytes = 0;
  // A page holds more summaries than whole jobs.
  const maxBytes = query.summary ? MAX_HELD_BYTES : PAGE_MAX_BYTES;
  for (let maxScanned = SCANNED_FIRST; ; maxScanned = SCANNED_AT_ONCE) {
    const fitting = found.length === 0 ? Infinity : Math.ceil((LOADED_AT_ONCE_BYTES * found.length) / bytes);
    const limit = Math.min(fitting, query.limit - found.length);
    const { jobs, next } = await history.timeSlices.run(() => view.findJobs(query.filter, before, limit, maxScanned));
    found.push(...jobs);
    const loadedBytes = estimateBytes(jobs);
    bytes += loadedBytes;
    const hasRoom = (await countLoaded?.(loadedBytes)) ?? true;
    const isFull = found.length >= query.limit || bytes >= maxBytes || !hasRoom;
    if (next === undefined || isFull || isOutOfTime()) return { jobs: found, next };
    before = next;
  }
}

/**
 * Merges the active jobs and the jobs from the history into one list. A job that moved to the history
 * between the two reads is in both lists, so duplicates are removed.
 */
function merged(active: readonly JobRecord[], retired: readonly JobRecord[]): readonly JobRecord[] {
  const byId = new Map([...retired, ...active].map((job) => [job.jobId, job]));
  return [...byId.values()];
}
