import { SynodClientError } from '@synod/client';
import type { SynodClient } from '@synod/client';

/** A few ids are quicker to cancel one by one, because any that a bulk request skips needs a second request. */
const MIN_JOBS = 10;
const JOBS_PER_REQUEST = 1_000;
/** A bulk request answers with jobs' own ids, which can't be matched with names such as `ID.STEP`. */
const OWN_ID = /^[\da-z]+$/;

/**
 * Cancels the unfinished jobs of a long list with a few requests, and returns their ids. The caller then cancels the
 * others one by one, which tells why each was left.
 */
export async function cancelTogether(
  client: SynodClient,
  names: readonly string[],
  options: { readonly reason?: string; readonly force?: boolean },
): Promise<ReadonlySet<string>> {
  const jobIds = [...new Set(names.filter((name) => OWN_ID.test(name)))];
  const cancelledIds = new Set<string>();
  if (jobIds.length < MIN_JOBS) return cancelledIds;
  try {
    for (let start = 0; start < jobIds.length; start += JOBS_PER_REQUEST) {
      const result = await client.bulk.cancel({ ...options, jobIds: jobIds.slice(start, start + JOBS_PER_REQUEST) });
      for (const jobId of result.jobIds) cancelledIds.add(jobId);
    }
  } catch (error) {
    // One malformed id refuses a whole request. The single requests then name that id.
    if (!(error instanceof SynodClientError && error.facts.code === 'invalidArgument')) throw error;
  }
  return cancelledIds;
}
