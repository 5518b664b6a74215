import type { JobRecord } from './job.js';
import { containsText } from './text-search.js';
import { childGroupOf } from '../workflows/records.js';
import type { JobFilter } from '../../state-machine/state-machine-port.js';

/** The fields of a job that filters read. */
export interface FilteredJob extends Pick<JobRecord, 'state' | 'submittedAtMs'> {
  readonly spec: Pick<JobRecord['spec'], 'queue' | 'labels' | 'task'>;
  readonly firing?: { readonly scheduleId: string } | undefined;
  readonly part?: JobRecord['part'] | undefined;
  readonly parts?: object | undefined;
  readonly waitReason?: JobRecord['waitReason'] | undefined;
  readonly attempts: readonly { readonly workerId: string }[];
}

/** Whether the job matches the filter. */
export function matchesFilter(job: FilteredJob, filter: JobFilter): boolean {
  const { state, submittedAtMs } = job;
  const { states, queue, labels = {}, schedule = '', worker = '', sinceMs = 0, untilMs = Infinity } = filter;
  if (!matchesParent(job, filter)) return false;
  if (filter.awaitingSignal && job.waitReason !== 'signal') return false;
  if (states.length > 0 && !states.includes(state)) return false;
  if (submittedAtMs < sinceMs || submittedAtMs >= untilMs) return false;
  if (schedule !== '' && scheduleIdOf(job) !== schedule) return false;
  if (worker !== '' && !job.attempts.some(({ workerId }) => workerId === worker)) return false;
  if (queue !== '' && queue !== job.spec.queue) return false;
  for (const label in labels) {
    const own = job.spec.labels;
    if (!Object.hasOwn(own, label) || own[label] !== labels[label]) return false;
  }
  return filter.text === undefined || containsText(job, filter.text);
}

/** Returns the id of the schedule that submitted the job, or the workflow or array that the job belongs to. */
export function scheduleIdOf({ firing, part }: Pick<FilteredJob, 'firing' | 'part'>): string | undefined {
  return firing?.scheduleId ?? part?.scheduleId;
}

function matchesParent({ part, parts }: FilteredJob, filter: JobFilter): boolean {
  const { parent, partGroup, worker = '', childJobs = false, awaitingSignal = false } = filter;
  if (childJobs && parts !== undefined) return false;
  if (parent === undefined) return part === undefined || worker !== '' || childJobs || awaitingSignal;
  return part?.parent === parent && (partGroup === undefined || partGroup === childGroupOf(part.index));
}
