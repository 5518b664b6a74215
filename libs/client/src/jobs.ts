import { callUnary } from '@synod/rpc';
import { readCheckFenceResponse, writeListJobsRequest, type GivenListJobsRequest } from '@synod/wire';
import type { CallOptions, Calls } from './calls.js';
import { checked } from './convert/checks.js';
import { jobFromWire } from './convert/job.js';
import type { FenceCheck, Job, JobFilter } from './generated/api-types.js';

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

/** Iterates over the matching jobs, newest first, fetching one page at a time. */
export async function* listJobs(calls: Calls, filter: JobFilter): AsyncGenerator<Job, void, undefined> {
  // The cast is needed because the filter's type allows the job state `unknown`. `checked` rejects that state.
  const request = writeListJobsRequest(checked('ListJobsRequest', filter as GivenListJobsRequest));
  let pageToken = '';
  do {
    const page = await calls.withFailover(({ jobs }, once) =>
      callUnary(jobs, 'listJobs', { ...request, pageToken }, once),
    );
    for (const job of page.jobs) yield jobFromWire(job);
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
}
