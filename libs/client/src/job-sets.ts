import { callUnary } from '@synod/rpc';
import { readCountJobsResponse, readGetStatsResponse, writeCountJobsRequest, writeJobFilter } from '@synod/wire';
import type { GivenJobFilter, WireBulkResult } from '@synod/wire';
import type { CallOptions, Calls } from './calls.js';
import { checked } from './convert/checks.js';
import type { BulkResult, JobCounts, JobFilter, JobGrouping, JobStats, StatsQuery } from './generated/api-types.js';

/** Jobs of which all of this is true. */
export type JobSetFilter = Omit<JobFilter, 'view' | 'pageSize' | 'parent'>;

/** The jobs that an action is for. */
export interface JobSelection {
  /** At most 10,000; an empty list is no job. With a filter as well: those of them that it still finds. */
  readonly jobIds?: readonly string[] | undefined;
  readonly filter?: JobSetFilter;
  /** Only says which jobs it would change. Give their ids next, and no job is touched that came since. */
  readonly dryRun?: boolean | undefined;
}

const NOTHING: BulkResult = { jobIds: [], skipped: [], more: false };

/** Many jobs at once. An action changes each job on its own, and is not repeated by itself: after an error, some may have been changed. */
export class JobSets {
  /** @internal Made by the client: `client.bulk`. */
  constructor(private readonly calls: Calls) {}

  /** In history too. */
  async count(
    filter: JobSetFilter = {},
    { groupBy, ...options }: CallOptions & { readonly groupBy?: JobGrouping | undefined } = {},
  ): Promise<JobCounts> {
    const request = writeCountJobsRequest(checked('CountJobsRequest', { filter: filter as GivenJobFilter, groupBy }));
    return readCountJobsResponse(
      await this.calls.patiently(({ jobs }, once) => callUnary(jobs, 'countJobs', request, once), options),
    );
  }

  /** Outcomes, waits and durations of the jobs that ended. */
  async stats(query: StatsQuery = {}, options: CallOptions = {}): Promise<JobStats> {
    const request = checked('GetStatsRequest', query);
    return readGetStatsResponse(
      await this.calls.withFailover(({ jobs }, once) => callUnary(jobs, 'getStats', request, once), options),
    );
  }

  async cancel(
    selection: JobSelection & { readonly reason?: string | undefined },
    options: CallOptions = {},
  ): Promise<BulkResult> {
    return this.act('cancelJobs', checked('CancelJobsRequest', selection), options);
  }

  /** Unless the filter names states, only failed and expired jobs are retried. */
  async retry(selection: JobSelection, options: CallOptions = {}): Promise<BulkResult> {
    return this.act('retryJobs', checked('RetryJobsRequest', selection), options);
  }

  async change(
    selection: JobSelection & { readonly priority?: number | undefined; readonly queue?: string | undefined },
    options: CallOptions = {},
  ): Promise<BulkResult> {
    return this.act('changeJobs', checked('ChangeJobsRequest', selection), options);
  }

  private async act(
    method: 'cancelJobs' | 'retryJobs' | 'changeJobs',
    { filter = {}, ...rest }: JobSelection,
    options: CallOptions,
  ): Promise<BulkResult> {
    // The wire can't tell an empty list from none, and would take the whole filter.
    if (rest.jobIds?.length === 0) return NOTHING;
    const request = { ...rest, filter: writeJobFilter(filter as GivenJobFilter) };
    const answer: { readonly result: WireBulkResult | null } = await this.calls.patiently(
      ({ jobs }, once) => callUnary(jobs, method, request, once),
      options,
    );
    return answer.result ?? NOTHING;
  }
}
