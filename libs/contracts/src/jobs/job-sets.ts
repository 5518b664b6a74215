import { parseJobId } from '@synod/jobs';
import type { ChangeJob, JobFilter, JobId } from '@synod/jobs';
import { BULK_MAX_JOBS, ENUM_NAMES, PAGE_MAX_JOBS } from '@synod/wire';
import type {
  WireCancelJobsRequest,
  WireChangeJobsRequest,
  WireCountJobsRequest,
  WireCountQueuedJobsRequest,
  WireDeleteJobsRequest,
  WireGetStatsRequest,
  WireRetryJobsRequest,
} from '@synod/wire';
import { enumCodec } from '../enums.js';
import { readFilter, FILTER_VALUE_RULE } from './job-filter.js';
import { readChange } from './job-requests.js';
import { NAME_RULE } from './queues.js';
import { enumValue } from '../validation/reader.js';
import { JOB_ID_RULE, REASON_RULE } from '../validation/rules.js';
import { Violations } from '../validation/violations.js';

// Validates requests that cover many jobs: counts, statistics and bulk actions. Each function throws `invalidRequest`
// with all violations.

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const readGrouping = enumValue(enumCodec(ENUM_NAMES.JobGrouping), undefined);

export interface CountQuery {
  readonly filter: JobFilter;
  readonly groupBy: keyof typeof ENUM_NAMES.JobGrouping | undefined;
}

export function countJobsFromWire(request: WireCountJobsRequest): CountQuery {
  const violations = new Violations();
  const filter = readFilter(request.filter ?? {}, violations, 'filter');
  const groupBy = readGrouping(request.groupBy, violations, '', 'group_by');
  violations.throwIfAny();
  return { filter, groupBy };
}

export interface StatsQuery {
  /** The start of the period, rounded down to a multiple of `stepMs`. */
  readonly fromMs: number;
  readonly stepMs: number;
  /** The queue to report statistics for. An empty string selects all queues. */
  readonly queue: string;
  /** Whether steps and array tasks count in place of their workflows and arrays. */
  readonly childJobs: boolean;
}

export function statsFromWire(request: WireGetStatsRequest, nowMs: number): StatsQuery {
  const violations = new Violations();
  const stepMs = violations.integer('', 'step_ms', request.stepMs, {
    min: MINUTE_MS,
    max: DAY_MS,
    fallback: MINUTE_MS,
    unit: 'ms',
  });
  if (stepMs % MINUTE_MS !== 0) violations.add('', 'step_ms', 'must be whole minutes');
  const sinceMs = violations.unsigned('', 'since_ms', request.sinceMs ?? nowMs - HOUR_MS);
  // Statistics are kept for 24 hours. Accept a start time up to an hour older than that, because the caller's clock may
  // differ from ours.
  if (sinceMs < nowMs - DAY_MS - HOUR_MS)
    violations.add('', 'since_ms', 'is more than 24 hours ago: older figures are not kept');
  const queue = violations.text('', 'queue', request.queue, FILTER_VALUE_RULE);
  violations.throwIfAny();
  return {
    fromMs: Math.floor(Math.min(sinceMs, nowMs) / stepMs) * stepMs,
    stepMs,
    queue,
    childJobs: request.childJobs,
  };
}

/** The jobs that a bulk action applies to. */
export interface Selection {
  /** Job ids without duplicates. If the list is empty, `filter` selects the jobs. */
  readonly jobIds: readonly string[];
  /** The revision that each job of `jobIds` must still have. Empty if any revision is accepted. */
  readonly ifRevisions: ReadonlyMap<string, number>;
  readonly filter: JobFilter;
  readonly dryRun: boolean;
  /** If set, the filter selects only jobs with lower ids. An earlier call has covered the others. */
  readonly beforeJobId: JobId | undefined;
}

export function retryJobsFromWire(request: WireRetryJobsRequest): Selection {
  return selectionOf(request, new Violations());
}

export function deleteJobsFromWire(
  request: WireDeleteJobsRequest,
): Selection & { readonly immediate: boolean; readonly withoutRecord: boolean } {
  const selection = selectionOf(request, new Violations());
  if (request.withoutRecord) checkSelectionWithoutRecord(selection);
  return { immediate: request.immediate, withoutRecord: request.withoutRecord, ...selection };
}

/** Refuses the conditions that only a job's record could answer. */
function checkSelectionWithoutRecord({ filter, ifRevisions, beforeJobId }: Selection): void {
  const violations = new Violations();
  const { queue, states: _states, uniqueKey: _uniqueKey, untilMs: _untilMs, ...others } = filter;
  if (queue === '' || Object.keys(others).length > 0)
    violations.add('', 'without_record', 'needs a filter with a queue, and at most states, unique_key and until_ms');
  if (ifRevisions.size > 0 || beforeJobId !== undefined)
    violations.add('', 'without_record', 'excludes if_revisions and cursor');
  violations.throwIfAny();
}

export function cancelJobsFromWire(
  request: WireCancelJobsRequest,
): Selection & { readonly reason: string; readonly force: boolean } {
  const violations = new Violations();
  const reason = violations.text('', 'reason', request.reason, REASON_RULE);
  return { reason, force: request.force, ...selectionOf(request, violations) };
}

export function changeJobsFromWire(
  request: WireChangeJobsRequest,
): Selection & Pick<ChangeJob, 'priority' | 'queue' | 'delayMs'> {
  const violations = new Violations();
  const change = readChange(request, violations);
  if ((change.priority ?? change.queue ?? change.delayMs) === undefined)
    violations.add('', 'priority', 'is missing: give it, queue or delayMs');
  return { ...change, ...selectionOf(request, violations) };
}

function selectionOf(request: WireRetryJobsRequest, violations: Violations): Selection {
  const jobIds = violations
    .list('', 'job_ids', request.jobIds, BULK_MAX_JOBS)
    .map((jobId, index) => violations.text('', `job_ids[${index}]`, jobId, JOB_ID_RULE));
  const filter = readFilter(request.filter ?? {}, violations, 'filter');
  const { states, queue, ...others } = filter;
  const isAll = request.jobIds.length === 0 && states.length === 0 && queue === '' && Object.keys(others).length === 0;
  if (isAll && !request.dryRun)
    violations.add('', 'filter', 'is missing: say which jobs, by their ids or by a filter; for all, name their states');
  const beforeJobId = request.cursor || undefined;
  if (beforeJobId !== undefined && parseJobId(beforeJobId) === undefined)
    violations.add('', 'cursor', 'is not one that this action returned: pass on next_cursor unchanged');
  if (beforeJobId !== undefined && jobIds.length > 0)
    violations.add('', 'cursor', 'continues the search of a filter, so it excludes job_ids');
  const ifRevisions = readRevisions(request, jobIds, violations);
  violations.throwIfAny();
  return { jobIds: [...new Set(jobIds)], ifRevisions, filter, dryRun: request.dryRun, beforeJobId };
}

function readRevisions(
  request: WireRetryJobsRequest,
  jobIds: readonly string[],
  violations: Violations,
): Selection['ifRevisions'] {
  const given = violations.list('', 'if_revisions', request.ifRevisions, BULK_MAX_JOBS);
  const revisions = new Map<string, number>();
  if (given.length === 0) return revisions;
  if (given.length !== jobIds.length) {
    violations.add('', 'if_revisions', `must have one revision for each of the ${jobIds.length} ids in job_ids`);
    return revisions;
  }
  for (const [index, jobId] of jobIds.entries()) {
    const field = `if_revisions[${index}]`;
    const revision = violations.unsigned('', field, given[index], 1);
    if ((revisions.get(jobId) ?? revision) !== revision)
      violations.add('', field, 'differs from an earlier revision for the same job: name each job once');
    revisions.set(jobId, revision);
  }
  return revisions;
}

export function countQueuedJobsFromWire(request: WireCountQueuedJobsRequest): {
  readonly queue: string;
  readonly dueBeforeMs: number;
  readonly priorities: readonly number[];
} {
  const violations = new Violations();
  const queue = violations.text('', 'queue', request.queue, NAME_RULE);
  const dueBeforeMs = violations.unsigned('', 'due_before_ms', request.dueBeforeMs);
  violations.list('', 'priorities', request.priorities, PAGE_MAX_JOBS);
  violations.throwIfAny();
  return { queue, dueBeforeMs, priorities: request.priorities };
}
