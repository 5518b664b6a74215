import { noteOvertaking } from '../../life-cycle/stopped-handlers.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { ListedHandler, StoppedHandler } from '../../model/records/workers/stopped-handler.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';

/** Replaces a worker's stopped handlers. One whose attempt never ran on that worker is ignored. */
export function listStoppedHandlers(state: JobsState, worker: WorkerEntry, reported: readonly StoppedHandler[]): void {
  const known = new Map(worker.stoppedHandlers.map((handler) => [keyOf(handler), handler]));
  const handlers: ListedHandler[] = [];
  for (const handler of reported) {
    const callers = known.get(keyOf(handler))?.callers ?? callersOf(state, worker, handler);
    if (callers !== undefined) handlers.push({ ...handler, workerId: worker.workerId, callers });
  }
  state.workers.setStoppedHandlers(worker, handlers);

  // A clean-up may have started while the worker was cut off.
  const added = handlers.filter((handler) => !known.has(keyOf(handler)));
  for (const jobId of new Set(added.flatMap((handler) => [handler.jobId, ...handler.callers]))) {
    const job = state.jobs.find(jobId);
    if (job?.hasCleanUpAttempt) noteOvertaking(state, job);
  }
}

function keyOf({ jobId, attempt }: StoppedHandler): string {
  return `${jobId} ${attempt}`;
}

/** Returns the job's callers, nearest first, or undefined if the attempt is not known to be the worker's. */
function callersOf({ jobs }: JobsState, { workerId }: WorkerEntry, handler: StoppedHandler): string[] | undefined {
  const job = jobs.find(handler.jobId);
  if (!job?.attempts.some((it) => it.attempt === handler.attempt && it.workerId === workerId)) return undefined;
  const callers: string[] = [];
  for (let call = job.calledBy; call !== undefined; call = jobs.find(call.jobId)?.calledBy) callers.push(call.jobId);
  return callers;
}
