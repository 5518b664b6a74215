import { parseJobId } from '@synod/jobs';
import type { JobFilter, JobId } from '@synod/jobs';
import { PAGE_DEFAULT_JOBS, PAGE_MAX_JOBS } from '@synod/wire';
import type { WireCountWaitingStepsRequest, WireListWaitingStepsRequest } from '@synod/wire';
import { FILTER_VALUE_RULE } from '../jobs/job-filter.js';
import { readLabels } from '../validation/rules.js';
import { Violations } from '../validation/violations.js';

/** Selects the workflows that may have waiting steps in a queue. */
export type WaitingStepsFilter = JobFilter & { readonly dependentStepQueue: string };

export interface WaitingStepsQuery {
  readonly filter: WaitingStepsFilter;
  /** The last workflow of the previous page. */
  readonly cursor: JobId | undefined;
  readonly offset: number;
  readonly limit: number;
}

export function countWaitingStepsFromWire(request: WireCountWaitingStepsRequest): WaitingStepsFilter {
  const violations = new Violations();
  const filter = readFilter(request, violations);
  violations.throwIfAny();
  return filter;
}

export function listWaitingStepsFromWire(request: WireListWaitingStepsRequest): WaitingStepsQuery {
  const { oldestFirst, pageSize, pageToken, offset } = request;
  const violations = new Violations();
  const filter = { ...readFilter(request, violations), oldestFirst };
  const rule = { min: 1, max: PAGE_MAX_JOBS, fallback: PAGE_DEFAULT_JOBS };
  const limit = violations.integer('', 'page_size', pageSize, rule);
  if (pageToken !== '' && parseJobId(pageToken) === undefined)
    violations.add('', 'page_token', 'is not a token that this list returned: pass on next_page_token unchanged');
  violations.throwIfAny();
  return { filter, cursor: pageToken || undefined, offset, limit };
}

function readFilter({ queue, labels }: WireCountWaitingStepsRequest, violations: Violations): WaitingStepsFilter {
  return {
    states: ['waiting', 'running', 'failed'],
    queue: '',
    dependentStepQueue: violations.text('', 'queue', queue, { ...FILTER_VALUE_RULE, required: true }),
    labels: readLabels(violations, '', 'labels', labels),
  };
}
