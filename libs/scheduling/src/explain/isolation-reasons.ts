import { FINAL_JOB_STATES, maxNeighboursOf, mayShareWorker } from '@synod/jobs';
import type { JobRecord, JobsView, WorkerRecord } from '@synod/jobs';
import type { ExplainingView } from './awaited-run-reason.js';
import { mayNameJobsOf } from './named-jobs.js';

/** Returns those of the workers that the job may not join, because it or one of their jobs is a suspect. */
export function closedByIsolation(view: JobsView, job: JobRecord, workers: readonly WorkerRecord[]): WorkerRecord[] {
  const maxNeighbours = limitOf(view, job);
  const suspects = view.isolation.suspectsByWorker();
  return workers.filter(
    ({ workerId, activeAttempts, launcher }) =>
      launcher === undefined && !mayShareWorker(maxNeighbours, activeAttempts, suspects.get(workerId) ?? []),
  );
}

/** Says how a suspect runs. Returns undefined for any other job. */
export function suspectText(view: JobsView, job: JobRecord): string | undefined {
  const maxNeighbours = limitOf(view, job);
  if (maxNeighbours === undefined) return undefined;
  const others = maxNeighbours === 1 ? '1 other such job' : `${maxNeighbours} other such jobs`;
  const company = maxNeighbours === 0 ? 'runs alone on its worker' : `shares a worker only with up to ${others}`;
  return `it has lost ${job.lostAttempts} attempts and may be killing its workers, so it ${company}`;
}

/** Names the jobs that are in the way on a worker. The oldest comes first, because it may be one that never ends. */
export function occupantsText(view: ExplainingView, ownQueue: string, { workerId }: WorkerRecord): string {
  const [oldest, ...others] = view.activeAttempts(workerId);
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  const isNamed = oldest !== undefined && mayNameJobsOf(view, ownQueue, oldest.spec.queue);
  return `${workerId} runs ${isNamed ? oldest.jobId : 'another job'}${more}`;
}

function limitOf(view: JobsView, { state, lostAttempts, spec, attempts }: JobRecord): number | undefined {
  const isInPod = (state === 'assigned' || state === 'running') && attempts.at(-1)?.pod !== undefined;
  if (!view.isolation.isInForce() || FINAL_JOB_STATES.has(state) || isInPod) return undefined;
  return maxNeighboursOf(lostAttempts, spec.maxLostAttempts);
}
