import { compareText } from '../../../collections/compare.js';
import { awaitsSignal, type SignalWaitFields } from './awaits-signal.js';
import { FINAL_JOB_STATES } from './job.js';
import type { JobId, JobRecord, JobState } from './job.js';
import { needsAttention, type AttentionFields } from './needs-attention.js';
import { containsText } from './text-search.js';
import { dependentStepQueues } from '../workflows/step-graph.js';
import { childGroupOf } from '../workflows/workflow.js';

export interface JobFilter {
  /** The states to match. Empty matches all states. */
  readonly states: readonly JobState[];
  /** The queue to match. Empty matches all queues. */
  readonly queue: string;
  /** Labels that the job must have, with exactly these values. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Matches jobs with this unique key. */
  readonly uniqueKey?: string;
  /** Matches jobs with one of these unique keys. No index serves it, so search for each key with `uniqueKey`. */
  readonly uniqueKeys?: ReadonlySet<string>;
  /** Matches jobs with this limit key. */
  readonly limitKey?: string;
  /** Matches jobs of the handler with exactly this name. */
  readonly handler?: string;
  /** Matches the outermost workflows that have a step in this queue which needs other steps. */
  readonly dependentStepQueue?: string;
  /** Matches the jobs whose priority is not 0 if true, and those whose priority is 0 if false. */
  readonly prioritized?: boolean;
  /** Matches the jobs that have finished under a keep policy, or under their queue's limit on jobs. */
  readonly kept?: boolean;
  /** Matches jobs whose task, description, schedule id or label values contain this text. The text must be in lower case. */
  readonly text?: string;
  /** Whether an item on the way to a child job contains `text`. Only parents store items, so without this none matches. */
  readonly itemMatches?: (part: NonNullable<JobRecord['part']>) => boolean;
  /** Matches jobs submitted by this schedule. Empty or absent matches any job. */
  readonly schedule?: string;
  /** Matches jobs whose record lists an attempt on this worker. Empty or absent matches any job. */
  readonly worker?: string;
  /** Matches the children of this job. Child jobs are only listed if `parent`, `worker` or `childJobs` is set. */
  readonly parent?: string;
  /** Matches the child jobs that workers run, in place of their workflows and arrays. */
  readonly childJobs?: boolean;
  /** Matches the `wait` steps and handler jobs that are waiting for a signal, also in a select. */
  readonly awaitingSignal?: boolean;
  /** Matches the jobs and child jobs for which `needsAttention` holds. */
  readonly needsAttention?: boolean;
  /** Matches jobs whose run is for this day, such as `2026-12-20`. */
  readonly date?: string;
  /**
   * Returns the date of the run that a workflow or array belongs to. Child jobs store no date, so without this function
   * they never match `date`.
   */
  readonly dateOfParent?: (jobId: JobId) => string | undefined;
  /**
   * Restricts the `parent` filter to one block of 64 consecutive child jobs. The value is the block's index, as
   * returned by `childGroupOf`.
   */
  readonly partGroup?: number;
  /** Matches jobs that were submitted at this time or later. */
  readonly sinceMs?: number;
  /** Matches jobs that were submitted before this time. */
  readonly untilMs?: number;
  /** Also lists the jobs that a keep policy has removed, for as long as the history has their records. */
  readonly includesRemoved?: boolean;
  /** Also lists child jobs at every depth. Unlike `childJobs`, this doesn't leave out the jobs that have children. */
  readonly includesChildren?: boolean;
  /** Reverses the order of a list. Its cursor, `beforeJobId`, then excludes that job and the older ones. */
  readonly oldestFirst?: boolean;
}

/** Returns a comparator that sorts job ids as a list with this filter does. */
export function listOrder({ oldestFirst }: Pick<JobFilter, 'oldestFirst'>): (left: JobId, right: JobId) => number {
  return oldestFirst ? compareText : (left, right) => compareText(right, left);
}

/** Returns the unique keys of which a matching job has one, or undefined if the filter names none. */
export function uniqueKeysOf({ uniqueKey, uniqueKeys }: JobFilter): readonly string[] | undefined {
  return uniqueKey === undefined ? uniqueKeys && [...uniqueKeys] : [uniqueKey];
}

/** Whether a finished job may match the filter. */
export function selectsFinishedJobs({ states }: Pick<JobFilter, 'states'>): boolean {
  return states.length === 0 || states.some((state) => FINAL_JOB_STATES.has(state));
}

/** The fields of a job that filters read. */
export interface FilteredJob extends AttentionFields, Pick<JobRecord, 'submittedAtMs'> {
  readonly spec: Pick<
    JobRecord['spec'],
    | 'queue'
    | 'labels'
    | 'task'
    | 'array'
    | 'inputs'
    | 'limitKey'
    | 'uniqueKey'
    | 'uniqueForMs'
    | 'priority'
    | 'description'
  >;
  readonly journal?: AttentionFields['journal'] & SignalWaitFields['journal'];
  readonly keptForMs?: number | undefined;
  readonly firing?: { readonly scheduleId: string; readonly date?: string | undefined } | undefined;
  readonly part?: JobRecord['part'] | undefined;
  readonly parts?: object | undefined;
  readonly attempts: readonly (AttentionFields['attempts'][number] & { readonly workerId: string })[];
}

/** Whether the job matches the filter. */
export function matchesFilter(job: FilteredJob, filter: JobFilter): boolean {
  const { state, submittedAtMs } = job;
  const { states, queue, labels = {}, schedule = '', worker = '', sinceMs = 0, untilMs = Infinity } = filter;
  if (!matchesParent(job, filter)) return false;
  if (filter.awaitingSignal && !awaitsSignal(job)) return false;
  if (filter.needsAttention && !needsAttention(job)) return false;
  if (states.length > 0 && !states.includes(state)) return false;
  if (submittedAtMs < sinceMs || submittedAtMs >= untilMs) return false;
  if (schedule !== '' && scheduleIdOf(job) !== schedule) return false;
  if (worker !== '' && !job.attempts.some(({ workerId }) => workerId === worker)) return false;
  if (queue !== '' && queue !== job.spec.queue) return false;
  if (filter.uniqueKey !== undefined && filter.uniqueKey !== job.spec.uniqueKey) return false;
  if (filter.uniqueKeys !== undefined && !filter.uniqueKeys.has(job.spec.uniqueKey ?? '')) return false;
  if (filter.limitKey !== undefined && filter.limitKey !== job.spec.limitKey) return false;
  if (filter.handler !== undefined && filter.handler !== handlerOf(job)) return false;
  if (filter.prioritized !== undefined && filter.prioritized !== Boolean(job.spec.priority)) return false;
  if (filter.kept && job.keptForMs === undefined) return false;
  for (const label in labels) {
    const own = job.spec.labels;
    if (!Object.hasOwn(own, label) || own[label] !== labels[label]) return false;
  }
  if (filter.dependentStepQueue !== undefined && !hasDependentStep(job, filter.dependentStepQueue)) return false;
  if (filter.date !== undefined && dateOf(job, filter) !== filter.date) return false;
  if (filter.text === undefined || containsText(job, filter.text)) return true;
  return job.part !== undefined && filter.itemMatches?.(job.part) === true;
}

/** Returns the id of the schedule that submitted the job, or the workflow or array that the job belongs to. */
export function scheduleIdOf({ firing, part }: Pick<FilteredJob, 'firing' | 'part'>): string | undefined {
  return firing?.scheduleId ?? part?.scheduleId;
}

function hasDependentStep({ part, spec }: FilteredJob, queue: string): boolean {
  return part === undefined && dependentStepQueues(spec).has(queue);
}

function handlerOf({ spec: { task } }: FilteredJob): string | undefined {
  return task.kind === 'handler' ? task.handler : undefined;
}

function dateOf({ spec, firing, part }: FilteredJob, { dateOfParent }: JobFilter): string | undefined {
  return part === undefined ? (spec.inputs?.date ?? firing?.date) : dateOfParent?.(part.parent);
}

function matchesParent({ part, parts }: FilteredJob, filter: JobFilter): boolean {
  const { parent, partGroup, worker = '', childJobs = false, awaitingSignal = false } = filter;
  if (childJobs && parts !== undefined) return false;
  const impliesChildren = worker !== '' || childJobs || awaitingSignal || filter.needsAttention === true;
  if (parent === undefined) return part === undefined || impliesChildren || filter.includesChildren === true;
  return part?.parent === parent && (partGroup === undefined || partGroup === childGroupOf(part.index));
}
