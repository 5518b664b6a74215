import { callUnary } from '@synod/rpc';
import { readCheckFenceResponse, readNotKept, writeListJobsRequest, type GivenListJobsRequest } from '@synod/wire';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked } from '../convert/checks.js';
import { jobFromWire } from '../convert/job.js';
import type { FenceCheck, Job, JobFilter, NotKept } from '../generated/api-types.js';

/** Reads a job linearizably. With `waitMs`, the coordinator waits up to that long for the job to finish. */
export async function getJob(
  calls: Calls,
  jobId: string,
  { waitMs = 0, ...options }: CallOptions & { readonly waitMs?: number } = {},
): Promise<Job> {
  const response = await calls.withFailover(
    ({ jobs }, once) => callUnary(jobs, 'getJob', { jobId, waitMs }, once),
    options,
  );
  return jobFromWire(response.job);
}

export async function checkFence(
  calls: Calls,
  jobId: string,
  fencingToken: string,
  options: CallOptions = {},
): Promise<FenceCheck> {
  const response = await calls.withFailover(
    ({ jobs }, once) => callUnary(jobs, 'checkFence', { jobId, fencingToken }, once),
    options,
  );
  return readCheckFenceResponse(response);
}

export interface ListOptions {
  /** Called before the jobs of each page that reaches back to a time from which some jobs are no longer kept. */
  readonly onNotKept?: (notKept: NotKept) => void;
}

/** Iterates over the matching jobs, newest first, fetching one page at a time. */
export async function* listJobs(
  calls: Calls,
  filter: JobFilter,
  { onNotKept }: ListOptions = {},
): AsyncGenerator<Job, void, undefined> {
  // The cast is needed because the filter's type allows the job state `unknown`. `checked` rejects that state.
  const request = writeListJobsRequest(checked('ListJobsRequest', filter as GivenListJobsRequest));
  let pageToken = '';
  do {
    const page = await calls.withFailover(({ jobs }, once) =>
      callUnary(jobs, 'listJobs', { ...request, pageToken }, once),
    );
    if (page.notKept) onNotKept?.(readNotKept(page.notKept));
    for (const job of page.jobs) yield jobFromWire(job);
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
}
