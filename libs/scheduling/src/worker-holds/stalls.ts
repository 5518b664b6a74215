import { hasResources } from '@synod/jobs';
import type { Contender, JobId, JobsView, WorkerHold, WorkerRecord } from '@synod/jobs';
import { needsEmptyWorker, occupantsOf } from './forecast.js';

/** How long a job's first hold may go without progress. */
export const FIRST_STALL_TIMEOUT_MS = 60_000;
const MAX_STALL_TIMEOUT_MS = 24 * 3_600_000;

interface JobStalls {
  readonly nextTimeoutMs: number;
  /** For each worker on which a hold stalled, the fencing tokens of the attempts that were in the way. */
  readonly blockers: Map<string, readonly number[]>;
}

/**
 * Remembers where each job's holds made no progress. An attempt that never ends then costs its worker only one hold.
 * Each stall doubles the job's next timeout, so that its holds eventually outlast attempts that are merely long.
 */
export class Stalls {
  private readonly byJob = new Map<JobId, JobStalls>();

  constructor(private readonly view: Pick<JobsView, 'activeAttempts' | 'job' | 'workerHolds'>) {}

  record({ jobId, stallTimeoutMs }: WorkerHold, worker: WorkerRecord, job: Contender): void {
    const missing = Object.entries(job.spec.resources ?? {})
      .filter(([name, amount]) => !hasResources(worker.labels, { [name]: amount }, worker.heldResources))
      .map(([name]) => name);
    const occupants = occupantsOf(this.view, worker.workerId, needsEmptyWorker(job, worker) ? undefined : missing);
    const tokens = occupants.map(({ token }) => token);
    const blockers = this.byJob.get(jobId)?.blockers ?? new Map<string, readonly number[]>();
    if (tokens.length > 0) blockers.set(worker.workerId, tokens);
    this.byJob.set(jobId, { blockers, nextTimeoutMs: Math.min(2 * stallTimeoutMs, MAX_STALL_TIMEOUT_MS) });
  }

  nextTimeoutMs(jobId: JobId): number {
    return this.byJob.get(jobId)?.nextTimeoutMs ?? FIRST_STALL_TIMEOUT_MS;
  }

  /** Whether a hold for the job stalled on this worker, and all attempts that were in the way still run. */
  isStuck(jobId: JobId, workerId: string): boolean {
    const tokens = this.byJob.get(jobId)?.blockers.get(workerId);
    if (tokens === undefined) return false;
    const active = new Set(this.view.activeAttempts(workerId).map(({ fencingToken }) => fencingToken.counter));
    return tokens.every((token) => active.has(token));
  }

  /** Forgets the jobs that no longer wait for a worker. */
  prune(): void {
    for (const jobId of this.byJob.keys()) {
      if (this.view.workerHolds.contender(jobId) === undefined) this.byJob.delete(jobId);
    }
  }

  clear(): void {
    this.byJob.clear();
  }
}
