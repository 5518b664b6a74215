import { countAllowedFailures } from '../workflows/allowed-failures.js';
import type { JobId, JobRecord, JobState } from '../jobs/job.js';

/**
 * A queue's retention never ends sooner than this after a job has finished. Callers that wait for the job fetch its
 * result in that time, even if they first have to move to another coordinator. A change needs a new feature level.
 */
export const MIN_RETENTION_MS = 30_000;

/** The settings that say how long a queue's finished jobs are kept. */
export interface QueueRetention {
  readonly keepSucceededMs?: number | undefined;
  readonly keepFailedMs?: number | undefined;
}

/** The fields of a job that decide its retention. */
export interface RetainedJob extends Pick<JobRecord, 'state' | 'finishedAtMs' | 'part' | 'parts'> {
  readonly spec: Pick<JobRecord['spec'], 'queue'>;
}

/** Returns which retention applies to a finished job. A run with allowed failures is kept for a retry, like a failed one. */
export function retainedAs(job: Pick<RetainedJob, 'state' | 'part' | 'parts'>): 'succeeded' | 'failed' {
  return job.state === 'succeeded' && countAllowedFailures(job) === 0 ? 'succeeded' : 'failed';
}

/** Returns how long a job in this final state is kept, or undefined if its queue has no setting for that state. */
export function retentionMs(retention: QueueRetention | undefined, state: JobState): number | undefined {
  const keptMs = state === 'succeeded' ? retention?.keepSucceededMs : retention?.keepFailedMs;
  return keptMs === undefined ? undefined : Math.max(keptMs, MIN_RETENTION_MS);
}

/**
 * Returns the time at which a job's retention ends under the current settings of the queues. Returns undefined if no
 * setting applies, or if the job is unfinished.
 *
 * A child job is kept as long as its outermost parent, whatever its own state and queue. If `findJob` doesn't find a
 * parent, the search ends at the job below it.
 */
export function retainedUntilMs(
  job: RetainedJob,
  retentions: ReadonlyMap<string, QueueRetention>,
  findJob: (jobId: JobId) => RetainedJob | undefined,
): number | undefined {
  if (retentions.size === 0) return undefined;
  const parent = job.part && findJob(job.part.parent);
  if (parent !== undefined) return retainedUntilMs(parent, retentions, findJob);
  const keptMs = retentionMs(retentions.get(job.spec.queue), retainedAs(job));
  return keptMs === undefined || job.finishedAtMs === undefined ? undefined : job.finishedAtMs + keptMs;
}

/** How long a queue without a retention keeps its jobs, as the history does by default. A change needs a new feature level. */
export const DEFAULT_KEPT_FOR_MS = 30 * 24 * 3_600_000;
