import { callUnary } from '@synod/rpc';
import { readGetJobLinesResponse, writeGetJobLinesRequest } from '@synod/wire';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked, fieldsOf } from '../convert/checks.js';
import type { JobLines, LinesQuery, LogSpan } from '../generated/api-types.js';

const EMPTY: LogSpan = { from: 0, to: 0, sizeBytes: 0, truncated: false };
/**
 * The timeout for one request for output lines. It is longer than usual, because the coordinator has to fetch the lines
 * from the worker, and a search takes several such fetches.
 */
const ENOUGH_MS = 5_000;

export async function getLines(
  calls: Calls,
  jobId: string,
  query: LinesQuery,
  options: CallOptions,
): Promise<JobLines> {
  const fields = fieldsOf('GetJobLinesRequest', query, 'query');
  const request = writeGetJobLinesRequest(checked('GetJobLinesRequest', { ...fields, jobId }));
  const response = await calls.withFailover(({ jobs }, once) => callUnary(jobs, 'getJobLines', request, once), {
    ...options,
    enoughMs: ENOUGH_MS,
  });
  const { stdout = EMPTY, stderr = EMPTY, ...rest } = readGetJobLinesResponse(response);
  return { ...rest, stdout, stderr };
}
