import {
  ChildStates,
  countAllowedFailures,
  inputsOf,
  parseJobId,
  runTimesOf,
  stepsOf,
  withoutSecrets,
} from '@synod/jobs';
import type { JobId, JobRecord } from '@synod/jobs';
import type { WireGetRecentRunsRequest, WireListScheduleRunsRequest, WireScheduleRunInput } from '@synod/wire';
import { jobStates } from '../enums.js';
import { SCHEDULE_ID_RULE } from '../validation/rules.js';
import { Violations } from '../validation/violations.js';

const PAGE_SIZE_RULE = { min: 1, max: 100, fallback: 100 };
const MAX_SCHEDULES = 100;
const MAX_VALUE_LENGTH = 100;

export interface ScheduleRunsQuery {
  readonly scheduleId: string;
  readonly limit: number;
  readonly beforeJobId: JobId | undefined;
}

/** Validates a request for a page of runs. */
export function listScheduleRunsFromWire(request: WireListScheduleRunsRequest): ScheduleRunsQuery {
  const violations = new Violations();
  const scheduleId = violations.text('', 'schedule_id', request.scheduleId, SCHEDULE_ID_RULE);
  const limit = violations.integer('', 'page_size', request.pageSize, PAGE_SIZE_RULE);
  const beforeJobId = request.pageToken || undefined;
  if (beforeJobId !== undefined && parseJobId(beforeJobId) === undefined)
    violations.add('', 'page_token', 'is not a token that this list returned: pass on next_page_token unchanged');
  violations.throwIfAny();
  return { scheduleId, limit, beforeJobId };
}

/** Validates a request for recent runs, and returns its schedule ids without duplicates. */
export function recentRunsFromWire(request: WireGetRecentRunsRequest): ReadonlySet<string> {
  const violations = new Violations();
  const ids = violations.list('', 'schedule_ids', request.scheduleIds, MAX_SCHEDULES);
  for (const [index, id] of ids.entries()) violations.text('', `schedule_ids[${index}]`, id, SCHEDULE_ID_RULE);
  violations.throwIfAny();
  return new Set(request.scheduleIds);
}

/** Summarizes a job that a schedule submitted, without its parameters. */
export function runToWire(job: JobRecord): WireScheduleRunInput {
  return {
    jobId: job.jobId,
    state: jobStates.toWire[job.state],
    nominalMs: job.firing?.nominalMs,
    date: inputsOf(job)?.date,
    ...runTimesOf(job),
    failedStep: failedStepOf(job),
    allowedFailures: countAllowedFailures(job) || undefined,
    turn: job.parts?.turn === 'regained' ? undefined : job.parts?.turn,
  };
}

/** Returns a run's parameters by name, with long values cut. */
export function runParamsToWire({ spec }: JobRecord): Record<string, string> {
  const params = withoutSecrets(spec).inputs?.params ?? [];
  return Object.fromEntries(params.map(({ name, value }) => [name, shortened(value)]));
}

/** Cuts a value without splitting a surrogate pair. */
function shortened(value: string): string {
  if (value.length <= MAX_VALUE_LENGTH) return value;
  return `${value.slice(0, MAX_VALUE_LENGTH - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}

function failedStepOf({ spec, parts }: JobRecord): string | undefined {
  if (parts === undefined || spec.task.kind !== 'workflow') return undefined;
  const states = new ChildStates(parts.size, parts.states);
  const allowed = new Set(parts.notes.filter((note) => note.allowedFailures !== undefined).map(({ index }) => index));
  if (states.counts.failed === 0 && allowed.size === 0) return undefined;
  const steps = stepsOf(spec);
  const fatal = steps.find((_, index) => states.get(index) === 'failed' && !allowed.has(index));
  return (fatal ?? steps.find((_, index) => allowed.has(index)))?.name;
}
