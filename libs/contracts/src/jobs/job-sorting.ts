import { parseJobId, SORTED_STATES } from '@synod/jobs';
import type { JobFilter, JobSort, RankedJob } from '@synod/jobs';
import type { WireListJobsRequest } from '@synod/wire';
import { jobSorts } from '../enums.js';
import type { Violations } from '../validation/violations.js';

/** Where a page of a sorted list starts: behind the job `after`, if any, and behind `skip` more jobs. */
export interface SortedCursor {
  readonly after: RankedJob | undefined;
  readonly skip: number;
}

export interface Sorting {
  readonly sort: JobSort;
  /** Whether the highest rank comes first. */
  readonly descending: boolean;
  readonly cursor: SortedCursor;
}

const TOKEN = /^(\d{1,10})(?:_(-?\d{1,16})_(\w+))?$/;

/** Returns undefined for a list in the order of submission. */
export function readSorting(request: WireListJobsRequest, violations: Violations): Sorting | undefined {
  const sort = jobSorts.fromWire(request.sort);
  if (sort === undefined) {
    if (request.reverse) violations.add('', 'reverse', 'needs sort: set that too');
    if (request.offset) violations.add('', 'offset', 'needs sort: set that too');
    return undefined;
  }
  if (request.oldestFirst) violations.add('', 'oldest_first', "can't be combined with sort: use reverse");
  if (request.parent || request.outdated) violations.add('', 'sort', "can't be combined with parent or outdated");
  const cursor = request.pageToken
    ? readCursor(request.pageToken, violations)
    : { after: undefined, skip: violations.unsigned('', 'offset', request.offset) };
  return { sort, descending: (sort === 'finished') !== request.reverse, cursor };
}

/** Restricts a filter to the jobs that have a place in the order, which include child jobs. */
export function sortedFilter(filter: JobFilter, sort: JobSort, violations: Violations): JobFilter {
  const sortedStates = SORTED_STATES[sort];
  if (!filter.states.every((state) => sortedStates.includes(state)))
    violations.add('', 'states', `can only be ${sortedStates.join(', ')} with the sort ${sort}: leave it out`);
  return { ...filter, states: filter.states.length > 0 ? filter.states : sortedStates, includesChildren: true };
}

export function sortedTokenToWire({ after, skip }: SortedCursor): string {
  return after === undefined ? String(skip) : `${skip}_${after.rank}_${after.jobId}`;
}

function readCursor(token: string, violations: Violations): SortedCursor {
  const [, skip, rank, jobId] = TOKEN.exec(token) ?? [];
  if (skip === undefined || (jobId !== undefined && parseJobId(jobId) === undefined)) refuseToken(violations);
  return { after: jobId === undefined ? undefined : { rank: Number(rank), jobId }, skip: Number(skip) };
}

export function refuseToken(violations: Violations): void {
  violations.add('', 'page_token', 'is not a token that this list returned: pass on next_page_token unchanged');
}
