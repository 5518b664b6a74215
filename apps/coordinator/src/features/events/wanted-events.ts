import type { WatchEventsQuery } from '@synod/contracts';
import type { JobEvent, JobRecord } from '@synod/jobs';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { PlacedEvent } from './event-log.js';

/**
 * Returns the events that match a watching client's filter. An event doesn't say which queue or schedule its job
 * belongs to, so the filter looks that up in the job's current record.
 */
export async function wantedEvents(
  events: readonly PlacedEvent[],
  query: WatchEventsQuery,
  findJob: FindJob,
): Promise<readonly PlacedEvent[]> {
  const { types, jobIds, queue, schedule, parent } = query;
  const named = events.filter(
    ({ event }) =>
      (types.size === 0 || types.has(event.type)) &&
      (jobIds.size === 0 || jobIds.has(jobIdOf(event))) &&
      (parent === undefined || parent === event.part?.parent || parent === jobIdOf(event)),
  );
  if (queue === undefined && schedule === undefined) return named;
  const jobs = new Map<string, JobRecord | undefined>();
  for (const jobId of new Set(named.map(({ event }) => jobIdOf(event))))
    if (jobId !== '') jobs.set(jobId, await findJob(jobId));
  if (schedule !== undefined) await addAncestors(jobs, findJob);
  return named.filter(({ event }) => {
    const job = jobs.get(jobIdOf(event));
    if (queue !== undefined && queue !== ('queue' in event ? event.queue : job?.spec.queue)) return false;
    return schedule === undefined || schedule === ('scheduleId' in event ? event.scheduleId : scheduleOf(job, jobs));
  });
}

/** Adds the parents of the child jobs in `jobs`. The loop visits the added entries too, and so adds their parents. */
async function addAncestors(jobs: Map<string, JobRecord | undefined>, findJob: FindJob): Promise<void> {
  for (const job of jobs.values()) {
    const parent = job?.part?.parent;
    if (parent !== undefined && !jobs.has(parent)) jobs.set(parent, await findJob(parent));
  }
}

/** Returns the schedule that submitted the job, or the workflow or array that the job belongs to. */
function scheduleOf(job: JobRecord | undefined, jobs: ReadonlyMap<string, JobRecord | undefined>): string | undefined {
  return job?.part === undefined ? job?.firing?.scheduleId : scheduleOf(jobs.get(job.part.parent), jobs);
}

/** Keeps only the latest event of each job, worker, queue and schedule. `events` must be sorted newest first. */
export function lastOfEach(events: readonly PlacedEvent[]): readonly PlacedEvent[] {
  const last = new Map<string, PlacedEvent>();
  for (const placed of events) {
    const subject = subjectOf(placed.event);
    if (!last.has(subject)) last.set(subject, placed);
  }
  return [...last.values()];
}

function subjectOf(event: JobEvent): string {
  if ('jobId' in event) return event.jobId;
  if ('workerId' in event) return `worker ${event.workerId}`;
  if ('scheduleId' in event) return `schedule ${event.scheduleId}`;
  return 'queue' in event ? `queue ${event.queue}` : '';
}

function jobIdOf(event: JobEvent): string {
  return 'jobId' in event ? event.jobId : '';
}
