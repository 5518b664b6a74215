import { callUnary } from '@synod/rpc';
import { readCountJobsResponse, readGetStatsResponse, writeCountJobsRequest, writeJobFilter } from '@synod/wire';
import type { GivenJobFilter, WireBulkResult } from '@synod/wire';
import type { CallOptions, Calls } from './calls.js';
import { checked } from './convert/checks.js';
import type { JobFilter } from './types.js';

/** Jobs of which all of this is true. */
export type JobSetFilter = Omit<JobFilter, 'view' | 'pageSize' | 'parent'>;

export type JobGrouping = 'state' | 'queue' | 'schedule' | 'worker';

export interface JobCounts {
  readonly total: number;
  /** The 1,000 largest, largest first. An empty key: jobs without a schedule, or without a worker. */
  readonly groups: readonly { readonly key: string; readonly count: number }[];
  /** The time of the call ran out first: there are at least as many. */
  readonly partial: boolean;
}

export interface StatsQuery {
  /** At most 24 hours ago; default: an hour ago. */
  readonly sinceMs?: number | undefined;
  /** Whole minutes; default: one. */
  readonly stepMs?: number | undefined;
  readonly queue?: string | undefined;
}

/** Percentiles are right to a tenth. */
export interface Durations {
  readonly meanMs: number;
  readonly p50Ms: number;
  readonly p95Ms: number;
  readonly maxMs: number;
}

/** The jobs that ended in one step. */
export interface StatsPoint {
  readonly startMs: number;
  readonly succeeded: number;
  readonly failed: number;
  readonly cancelled: number;
  readonly expired: number;
  /** From when a job could run until it was given to a worker; undefined when none was. */
  readonly wait: Durations | undefined;
  /** Of the last attempt. */
  readonly duration: Durations | undefined;
}

export interface JobStats {
  /** Oldest first; the last is under way. */
  readonly points: readonly StatsPoint[];
  readonly total: StatsPoint | undefined;
  /** The job that failed or expired last in that time; empty: none did. */
  readonly lastFailedJobId: string;
  /** Older points are too low, as while the coordinator reads its history after a start. */
  readonly partial: boolean;
}

/** The jobs that an action is for. */
export interface JobSelection {
  /** At most 10,000; an empty list is no job. With a filter as well: those of them that it still finds. */
  readonly jobIds?: readonly string[] | undefined;
  readonly filter?: JobSetFilter;
  /** Only says which jobs it would change. Give their ids next, and no job is touched that came since. */
  readonly dryRun?: boolean | undefined;
}

export interface BulkResult {
  /** Those that were changed, or would be; at most 10,000. */
  readonly jobIds: readonly string[];
  readonly skipped: readonly { readonly jobId: string; readonly reason: string }[];
  /** The filter finds further ones. A job that was retried and has ended again would be found again. */
  readonly more: boolean;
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
