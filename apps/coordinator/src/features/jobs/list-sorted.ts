// Lists jobs by their time of finishing, their due time or their priority. One of a queue's indexes gives the order where
// it can. Otherwise all matching jobs are read and sorted.
import { estimateShownJob, PAGE_MAX_BYTES, sortedTokenToWire, summaryOf } from '@synod/contracts';
import type { ListJobsQuery, Sorting } from '@synod/contracts';
import { compareRanked, estimateBytes, keptOutcomeOf, matchesFilter, rankOf, SORTED_STATES } from '@synod/jobs';
import type { JobFilter, JobRecord, JobSort, JobsView, RankedJob, SortedIndex, SortedRange } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { SORT_MAX_JOBS } from '@synod/wire';
import { listJobs } from '../../kernel/history/list-jobs.js';
import type { JobsPage, ListJobsModules, ListJobsOptions } from '../../kernel/history/list-jobs.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';

export interface SortedListModules extends ListJobsModules {
  readonly view: ListJobsModules['view'] & Pick<JobsView, 'sortedJobs'>;
  readonly findJob: FindJob;
}

/** How many jobs one step adds to an index, which takes a few milliseconds. */
export const INDEXED_AT_ONCE = 1_000;
const SCANNED_AT_ONCE = 500;
/** Even a small page reads this many places of the order at once, because the filter may reject most of them. */
const MIN_READ_AT_ONCE = 100;

/** Returns the jobs of a range, or undefined if the index that it needs is still being built. */
type ReadRange = (range: SortedRange) => Promise<readonly RankedJob[] | undefined>;

/** Returns one page of a sorted list. More pages may follow even if this page isn't full. */
export async function listSorted(
  modules: SortedListModules,
  { filter, limit, summary }: ListJobsQuery,
  { sort, descending, cursor }: Sorting,
  { isVisible = () => true, annotate = (job) => job, isOutOfTime = () => false, countLoaded }: ListJobsOptions = {},
): Promise<JobsPage> {
  const index = indexFor(filter, sort);
  const isListed = (job: JobRecord): boolean => matchesFilter(job, filter) && isVisible(job);
  const read = index ? readerOfIndex(modules, index) : await sortMatches(modules, filter, sort, isVisible, isOutOfTime);
  const readAtOnce = Math.max(limit, MIN_READ_AT_ONCE);
  let skipsByPosition = index === undefined || isAnsweredBy(index, filter);
  // Descending lists reach the dropped records last, so those shift no positions there.
  if (skipsByPosition && index?.sort === 'finished' && !descending && cursor.skip > 0)
    skipsByPosition = await hasOldestRecord(modules, read);

  const jobs: JobRecord[] = [];
  let bytes = 0;
  let { after, skip } = cursor;
  const cutPage = (): JobsPage => ({ jobs, nextPageToken: sortedTokenToWire({ after, skip }) });
  do {
    const ranked = await read({ descending, after, skip: skipsByPosition ? skip : 0, limit: readAtOnce });
    if (ranked === undefined) continue;
    if (skipsByPosition) skip = 0;
    for (const place of ranked) {
      const job = await modules.findJob(place.jobId);
      // A job that has moved since the order was read is listed in its new place.
      const isMatch = job !== undefined && isListed(job) && rankOf(job, sort) === place.rank;
      let hasRoom = true;
      if (isMatch && skip > 0) {
        skip -= 1;
      } else if (isMatch) {
        const shown = summary ? summaryOf(annotate(job)) : annotate(job);
        bytes += estimateShownJob(shown);
        if (bytes > PAGE_MAX_BYTES && jobs.length > 0) return cutPage();
        jobs.push(shown);
        hasRoom = (await countLoaded?.(estimateBytes(shown))) ?? true;
      }
      after = place;
      if (jobs.length === limit || !hasRoom || isOutOfTime()) return cutPage();
    }
    if (ranked.length < readAtOnce) return { jobs, nextPageToken: '' };
  } while (!isOutOfTime());
  return cutPage();
}

/** Returns the index that has all jobs which match the filter, if there is one. */
function indexFor({ queue, states, kept, prioritized }: JobFilter, sort: JobSort): SortedIndex | undefined {
  if (queue === '') return undefined;
  if (sort === 'due') return { queue, sort };
  if (sort === 'priority') return { queue, sort, prioritized };
  const [outcome, another] = new Set(states.map(keptOutcomeOf));
  return kept && outcome !== undefined && another === undefined ? { queue, sort, outcome } : undefined;
}

/** Whether every job in the index matches the filter, so that jobs can be skipped without reading them. */
function isAnsweredBy(index: SortedIndex, filter: JobFilter): boolean {
  const { queue: _, includesChildren: __, states, ...conditions } = filter;
  const indexed = { finished: 'kept', due: undefined, priority: 'prioritized' }[index.sort];
  const indexedStates = SORTED_STATES[index.sort].filter(
    (state) => index.sort !== 'finished' || keptOutcomeOf(state) === index.outcome,
  );
  return (
    indexedStates.every((state) => states.includes(state)) &&
    Object.entries(conditions).every(([name, value]) => name === indexed || value === undefined)
  );
}

/** A history that is full, or has an age limit, drops the oldest records while the index of kept jobs still has them. */
async function hasOldestRecord({ findJob }: SortedListModules, read: ReadRange): Promise<boolean> {
  const [oldest] = (await read({ descending: false, after: undefined, skip: 0, limit: 1 })) ?? [];
  return oldest === undefined || (await findJob(oldest.jobId)) !== undefined;
}

function readerOfIndex({ view, history }: SortedListModules, index: SortedIndex): ReadRange {
  return (range) =>
    history.timeSlices.run(() =>
      view.sortedJobs.build(index, INDEXED_AT_ONCE) ? view.sortedJobs.read(index, range) : undefined,
    );
}

async function sortMatches(
  modules: SortedListModules,
  filter: JobFilter,
  sort: JobSort,
  isVisible: (job: JobRecord) => boolean,
  isOutOfTime: () => boolean,
): Promise<ReadRange> {
  const all: RankedJob[] = [];
  let beforeJobId: string | undefined;
  do {
    const query = { filter, limit: SCANNED_AT_ONCE, summary: true, beforeJobId };
    const page = await listJobs(modules, query, { isVisible, isOutOfTime });
    for (const job of page.jobs) all.push({ rank: rankOf(job, sort), jobId: job.jobId });
    beforeJobId = page.nextPageToken || undefined;
    if (all.length > SORT_MAX_JOBS || (beforeJobId !== undefined && isOutOfTime())) throw tooManyToSort(sort);
  } while (beforeJobId !== undefined);
  await modules.history.timeSlices.run(() => all.sort(compareRanked));

  return async ({ descending, after, skip, limit }) => {
    const direction = descending ? -1 : 1;
    const following = all.filter((job) => after === undefined || direction * compareRanked(job, after) > 0);
    return (descending ? following.reverse() : following).slice(skip, skip + limit);
  };
}

function tooManyToSort(sort: JobSort): Error {
  const remedy = sort === 'finished' ? 'select fewer, such as those submitted since a time' : 'name a queue';
  return apiError('TOO_MANY_TO_SORT', `there are too many jobs to sort without an index: ${remedy}`);
}
