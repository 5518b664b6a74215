import { services, writeCountJobsRequest, writeJobFilter, type GivenJobFilter } from '@synod/wire';
import { checked } from '../convert/checks.js';
import { checkedSelection } from '../convert/selection.js';
import type { BulkResult, JobCounts, JobGrouping } from '../generated/api-types.js';
import type { JobSelection, JobSetFilter } from '../jobs/job-sets.js';
import { clusterRules, type Selection } from './cluster-rules.js';
import { readRequest } from './read-request.js';
import { matches } from './test-filters.js';
import { hasFinished, inputsOf, type TestJob } from './test-job.js';
import type { TestJobs } from './test-jobs.js';

const NOTHING: BulkResult = { jobIds: [], skipped: [], more: false };

const GROUP_KEYS: Readonly<Record<JobGrouping, (found: TestJob) => string | undefined>> = {
  state: ({ job }) => clusterRules.jobStates.fromWire(job.state),
  queue: ({ spec }) => spec.queue,
  schedule: (found) => inputsOf(found).scheduleId,
  worker: ({ job }) => job.attempts.at(-1)?.workerId,
};

/** The counts and bulk actions of a `TestClient`. */
export class TestBulk {
  constructor(private readonly jobs: Pick<TestJobs, 'matching' | 'lookUp' | 'cancel' | 'delete'>) {}

  count(given: JobSetFilter, groupBy: JobGrouping | undefined): JobCounts {
    const request = writeCountJobsRequest(checked('CountJobsRequest', { filter: given as GivenJobFilter, groupBy }));
    const { filter } = readRequest(services.JobService.service.CountJobs, request, clusterRules.countJobsFromWire);
    const matching = this.jobs.matching(filter);
    const keys = groupBy ? matching.map(GROUP_KEYS[groupBy]) : [];
    const counts = new Map<string, number>();
    for (const key of keys) counts.set(key ?? '', (counts.get(key ?? '') ?? 0) + 1);
    const groups = Array.from(counts, ([key, count]) => ({ key, count }));
    groups.sort((left, right) => right.count - left.count || (left.key < right.key ? -1 : 1));
    return { total: matching.length, groups, partial: false };
  }

  cancel(given: JobSelection): BulkResult {
    const request = requestOf(checkedSelection('CancelJobsRequest', given));
    if (request.jobIds?.length === 0) return NOTHING;
    const selection = readRequest(services.JobService.service.CancelJobs, request, clusterRules.cancelJobsFromWire);
    const { reason, force, dryRun } = selection;
    const suits = (found: TestJob) => !hasFinished(found) && (force || !found.job.cancelRequested);
    const result = this.select(selection, 'an unfinished', suits);
    if (!dryRun) for (const jobId of result.jobIds) this.jobs.cancel(jobId, reason, force);
    return result;
  }

  delete(given: JobSelection): BulkResult {
    const request = requestOf(checkedSelection('DeleteJobsRequest', given));
    if (request.jobIds?.length === 0) return NOTHING;
    const selection = readRequest(services.JobService.service.DeleteJobs, request, clusterRules.deleteJobsFromWire);
    const result = this.select(selection, 'a finished', (found) => hasFinished(found.place?.parent ?? found));
    if (!selection.dryRun) for (const jobId of result.jobIds) if (this.jobs.lookUp(jobId)) this.jobs.delete(jobId);
    return result;
  }

  /** Chooses the jobs for an action. `kind` says in words which jobs `suits` accepts. */
  private select(
    { jobIds, ifRevisions, filter }: Selection,
    kind: string,
    suits: (found: TestJob) => boolean,
  ): BulkResult {
    if (jobIds.length === 0) {
      const suited = this.jobs.matching(filter).filter(suits);
      return { jobIds: suited.map(({ job }) => job.jobId), skipped: [], more: false };
    }
    const chosen = jobIds.filter((jobId) => {
      const found = this.jobs.lookUp(jobId);
      const parent = found?.job.parent;
      if (ifRevisions.has(jobId) && ifRevisions.get(jobId) !== found?.job.revision) return false;
      return found !== undefined && suits(found) && matches(found, parent ? { ...filter, parent } : filter);
    });
    const skipped = jobIds
      .filter((jobId) => !chosen.includes(jobId))
      .map((jobId) => ({ jobId, reason: `it is not ${kind} job that matches the filter` }));
    return { jobIds: chosen, skipped, more: false };
  }
}

function requestOf({ filter = {}, ...rest }: JobSelection) {
  return { ...rest, filter: writeJobFilter(filter as GivenJobFilter) };
}
