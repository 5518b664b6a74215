import { callUnary } from '@synod/rpc';
import { readCountJobsResponse, readGetStatsResponse, writeCountJobsRequest, writeJobFilter } from '@synod/wire';
import type { GivenJobFilter, WireBulkResult } from '@synod/wire';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { BULK_CALLS } from '../arguments/group-rules.js';
import type { CallOptions, Calls, Once } from '../connection/calls.js';
import { checked } from '../convert/checks.js';
import { checkedSelection } from '../convert/selection.js';
import type { BulkResult, JobCounts, JobFilter, JobGrouping, JobStats, StatsQuery } from '../generated/api-types.js';

/** Selects the jobs that match all of the given conditions. */
export type JobSetFilter = Omit<
  JobFilter,
  'view' | 'pageSize' | 'parent' | 'oldestFirst' | 'sort' | 'reverse' | 'offset' | 'prioritized' | 'kept'
>;

/** Selects the jobs that a bulk action applies to. */
export interface JobSelection {
  /**
   * The ids of the jobs to select, at most 10,000. An empty list selects no jobs. If `filter` is also given, a job must
   * be in this list and match the filter.
   */
  readonly jobIds?: readonly string[] | undefined;
  /** The revision that each job of `jobIds` must still have, in the same order. A job that has changed is skipped. */
  readonly ifRevisions?: readonly number[] | undefined;
  /** A condition that is present but undefined or empty is refused, except for `labels: {}`. Leave it out instead. */
  readonly filter?: JobSetFilter;
  /**
   * If true, returns the jobs that would be changed, without changing them. To then change exactly those jobs, and none
   * submitted since, pass their ids as `jobIds` in a second call.
   */
  readonly dryRun?: boolean | undefined;
  /** The `nextCursor` of the previous call, to continue with the older jobs that match the same filter. */
  readonly cursor?: string | undefined;
}

const NOTHING: BulkResult = { jobIds: [], skipped: [], more: false };

/**
 * Counts and changes many jobs at once. Available as `client.bulk`. An action changes each job independently, so
 * some jobs may have been changed even if the call fails. If a coordinator fails halfway, the call goes on at another.
 */
export class JobSets {
  static {
    rejectBadArguments(this.prototype, BULK_CALLS satisfies MethodRules<JobSets>);
  }

  /** @internal Use `client.bulk`. */
  constructor(private readonly calls: Calls) {}

  /** Counts the jobs that match `filter`, including jobs in history. */
  async count(
    filter: JobSetFilter = {},
    { groupBy, ...options }: CallOptions & { readonly groupBy?: JobGrouping | undefined } = {},
  ): Promise<JobCounts> {
    const request = writeCountJobsRequest(checked('CountJobsRequest', { filter: filter as GivenJobFilter, groupBy }));
    return readCountJobsResponse(
      await this.calls.withoutRetry(({ jobs }, once) => callUnary(jobs, 'countJobs', request, once), options),
    );
  }

  /** Returns the outcomes, wait times and durations of finished jobs. */
  async stats(query: StatsQuery = {}, options: CallOptions = {}): Promise<JobStats> {
    const request = checked('GetStatsRequest', query);
    return readGetStatsResponse(
      await this.calls.withFailover(({ jobs }, once) => callUnary(jobs, 'getStats', request, once), options),
    );
  }

  async cancel(
    selection: JobSelection & { readonly reason?: string | undefined; readonly force?: boolean | undefined },
    options: CallOptions = {},
  ): Promise<BulkResult> {
    return this.act('cancelJobs', checkedSelection('CancelJobsRequest', selection), options);
  }

  /**
   * Retries the selected jobs. By default only failed and expired jobs are retried. To retry others, list their states
   * in the filter.
   */
  async retry(selection: JobSelection, options: CallOptions = {}): Promise<BulkResult> {
    return this.act('retryJobs', checkedSelection('RetryJobsRequest', selection), options);
  }

  async change(
    selection: JobSelection & {
      readonly priority?: number | undefined;
      readonly queue?: string | undefined;
      readonly delayMs?: number | undefined;
    },
    options: CallOptions = {},
  ): Promise<BulkResult> {
    return this.act('changeJobs', checkedSelection('ChangeJobsRequest', selection), options);
  }

  /**
   * Deletes the selected jobs, as `client.delete` does. By default, jobs in all final states are deleted. Unfinished jobs
   * are never deleted. With `withoutRecord`, it deletes only jobs that a keep policy still counts, and whose records the
   * history has dropped.
   */
  async delete(
    selection: JobSelection & {
      readonly immediate?: boolean | undefined;
      readonly withoutRecord?: boolean | undefined;
    },
    options: CallOptions = {},
  ): Promise<BulkResult> {
    return this.act('deleteJobs', checkedSelection('DeleteJobsRequest', selection), options);
  }

  private async act(
    method: 'cancelJobs' | 'retryJobs' | 'changeJobs' | 'deleteJobs',
    { filter = {}, ...rest }: JobSelection,
    options: CallOptions,
  ): Promise<BulkResult> {
    // An empty `jobIds` list must select no jobs, so don't send the request. Protobuf can't tell an empty list from a
    // missing one, and the server would select every job that matches the filter.
    if (rest.jobIds?.length === 0) return NOTHING;
    const request = { ...rest, filter: writeJobFilter(filter as GivenJobFilter) };
    const send: Once<{ readonly result: WireBulkResult | null }> = ({ jobs }, once) =>
      callUnary(jobs, method, request, once);
    // A search can be slow, and a new try would start it from the beginning.
    const patiently = { ...options, enoughMs: Math.floor((options.deadlineMs ?? this.calls.deadlineMs) / 2) };
    const answer = await (rest.dryRun
      ? this.calls.withFailover(send, patiently)
      : this.calls.change(send, { ...patiently, probesFirst: true }));
    if (answer.result === null) return NOTHING;
    const { jobIds, skipped, more, nextCursor } = answer.result;
    return { jobIds, skipped, more, ...(nextCursor !== undefined && { nextCursor }) };
  }
}
