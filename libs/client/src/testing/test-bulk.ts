import { hasCondition } from '@synod/wire';
import { checkKeyFilter, invalid } from '../convert/checks.js';
import { checkedSelection } from '../convert/selection.js';
import { clientError } from '../errors.js';
import type { BulkResult, Job, JobCounts, JobGrouping } from '../generated/api-types.js';
import type { JobSelection, JobSetFilter } from '../job-sets.js';
import { isFinal } from '../types.js';
import type { TestJobs } from './test-jobs.js';

const SUPPORTED_CONDITIONS: ReadonlySet<string> = new Set(['states', 'queue', 'labels', 'uniqueKey']);

/** The counts and bulk actions of a `TestClient`. */
export class TestBulk {
  constructor(private readonly jobs: Pick<TestJobs, 'list' | 'cancel' | 'delete'>) {}

  count(filter: JobSetFilter, groupBy: JobGrouping | undefined): JobCounts {
    if (groupBy !== undefined) throw clientError('unimplemented', "a TestClient can't group counts: use synod dev");
    return { total: this.matching(filter).length, groups: [], partial: false };
  }

  cancel(selection: JobSelection, reason: string, force = false): BulkResult {
    const result = this.select(
      checkedSelection('CancelJobsRequest', selection),
      'an unfinished',
      (job) => !isFinal(job.state) && (force || !job.cancelRequested),
    );
    if (!selection.dryRun) for (const jobId of result.jobIds) this.jobs.cancel(jobId, reason, force);
    return result;
  }

  delete(selection: JobSelection): BulkResult {
    const result = this.select(checkedSelection('DeleteJobsRequest', selection), 'a finished', (job) =>
      isFinal(job.state),
    );
    if (!selection.dryRun) for (const jobId of result.jobIds) this.jobs.delete(jobId);
    return result;
  }

  /** Chooses the jobs for an action. `kind` says in words which jobs `suits` accepts. */
  private select(
    { jobIds, filter = {}, dryRun }: JobSelection,
    kind: string,
    suits: (job: Job) => boolean,
  ): BulkResult {
    const matching = this.matching(filter);
    if (jobIds === undefined && !hasCondition(filter) && !dryRun) {
      throw invalid('filter', 'is missing: say which jobs, by their ids or by a filter');
    }
    const suitedIds = matching.filter(suits).map(({ jobId }) => jobId);
    const chosen = jobIds === undefined ? suitedIds : [...new Set(jobIds)].filter((jobId) => suitedIds.includes(jobId));
    const skipped = (jobIds ?? [])
      .filter((jobId) => !chosen.includes(jobId))
      .map((jobId) => ({ jobId, reason: `it is not ${kind} job that matches the filter` }));
    return { jobIds: chosen, skipped, more: false };
  }

  private matching(filter: JobSetFilter): readonly Job[] {
    checkKeyFilter(filter, 'filter.');
    // Ignoring a condition would select too much.
    for (const [name, value] of Object.entries<unknown>(filter)) {
      if (value === undefined || SUPPORTED_CONDITIONS.has(name)) continue;
      throw clientError('unimplemented', `a TestClient can't select jobs by ${name}: use synod dev`);
    }
    const { states = [], queue = '', ...others } = filter;
    return [...this.jobs.list({ ...others, ...(states.length > 0 && { states }), ...(queue !== '' && { queue }) })];
  }
}
