// Keeps suspects apart from other jobs (see `suspects.ts`). A launcher is exempt, because each of its jobs gets a pod.
import type { JobsState } from '../../model/jobs-state.js';
import { ISOLATION_LEVEL } from '../../model/records/feature-levels.js';
import { maxNeighboursOf, mayShareWorker } from '../../model/records/jobs/suspects.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';

/** What coordinators read to plan and explain the isolation of suspects. */
export interface IsolationView {
  /** False below the feature level at which suspects are isolated. */
  isInForce(): boolean;
  /** For each worker that runs suspects, their limits on neighbours. The order differs between replicas. */
  suspectsByWorker(): Map<string, number[]>;
}

export function isolationView(state: () => JobsState): IsolationView {
  return {
    isInForce: () => state().featureLevel >= ISOLATION_LEVEL,
    suspectsByWorker() {
      const { workers } = state();
      const byWorker = new Map<string, number[]>();
      for (const workerId of workers.suspects.workerIds()) {
        const limits = workers.suspects.limitsOn(workerId);
        if (limits.length > 0 && isolatesOn(state(), workers.get(workerId) as WorkerEntry))
          byWorker.set(workerId, limits);
      }
      return byWorker;
    },
  };
}

/** Whether the job must not join the worker's attempts, because it or one of them is a suspect. */
export function breaksIsolation(state: JobsState, job: JobEntry, worker: WorkerEntry): boolean {
  if (!isolatesOn(state, worker)) return false;
  const maxNeighbours = maxNeighboursOf(job.lostAttempts, job.terms.maxLostAttempts);
  return !mayShareWorker(maxNeighbours, worker.activeJobs.size, state.workers.suspects.limitsOn(worker.workerId));
}

function isolatesOn({ featureLevel }: JobsState, { description, pod }: WorkerEntry): boolean {
  return featureLevel >= ISOLATION_LEVEL && description.launcher === undefined && pod === undefined;
}
