import { fencingTokenToString } from '@synod/contracts';
import { supportsFeature } from '@synod/jobs';
import type { AppliedEntry, JobRecord, JobsView } from '@synod/jobs';
import { parentsOf } from '../../checkers/placement/prefetched-steps.js';

/** An attempt that was prefetched by a worker with the feature `recalls`. */
export interface Recallable {
  readonly token: string;
  readonly workerId: string;
  readonly job: JobRecord;
  /** The workflows and arrays above the job, with the outermost one last. */
  readonly parents: readonly JobRecord[];
}

/** Returns the active attempts of this kind, whether or not their start is recorded. */
export function recallableAttempts(view: JobsView): Recallable[] {
  const workers = view.workers().filter(({ labels }) => supportsFeature(labels, 'recalls'));
  return workers.flatMap(({ workerId }) =>
    view
      .activeAttempts(workerId)
      .filter(({ prefetched }) => prefetched)
      .map(({ jobId, fencingToken }) => {
        const job = view.job(jobId) as JobRecord;
        return { token: fencingTokenToString(fencingToken), workerId, job, parents: parentsOf(job, view) };
      }),
  );
}

/** Returns the recallable attempts that were assigned before this log entry, and so before each of its commands. */
export function recallableBefore({ events }: Pick<AppliedEntry, 'events'>, view: JobsView): Recallable[] {
  const assigned = new Set(events.flatMap((event) => (event.type === 'attemptAssigned' ? event.jobId : [])));
  return recallableAttempts(view).filter(({ job }) => !assigned.has(job.jobId));
}

/** Returns those of the attempts that a job must come before, if that job is ready. */
export function lessUrgentThan(job: JobRecord | undefined, attempts: readonly Recallable[]): Recallable[] {
  if (job?.state !== 'ready') return [];
  return attempts.filter((attempt) => (attempt.job.spec.priority ?? 0) < (job.spec.priority ?? 0));
}
