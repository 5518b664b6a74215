import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import type { JobId } from '../model/records/jobs/job.js';
import type { ListedHandler } from '../model/records/workers/stopped-handler.js';
import type { WorkerEntry } from '../model/tables/workers/worker-entry.js';
import { handlersUnder } from './successors.js';
import { wakeSuccessors } from './end-wait.js';

/**
 * Ends all waits for the stopped handlers of a job, of its child jobs and of its called jobs. Clean-ups keep waiting.
 * Returns whether any handler was still awaited.
 */
export function endWaitsFor(state: JobsState, entry: EntryContext, jobId: JobId): boolean {
  const handlers = handlersUnder(state, [jobId]);
  shortenWaits(state, entry, handlers, entry.timeMs);
  return handlers.some(({ awaitedUntilMs = 0 }) => awaitedUntilMs > entry.timeMs);
}

/** Makes the successors of these handlers wait until `untilMs` at the latest. */
export function shortenWaits(
  state: JobsState,
  entry: EntryContext,
  handlers: readonly ListedHandler[],
  untilMs: number,
): void {
  const shortened = new Set(handlers.filter(({ awaitedUntilMs = 0 }) => awaitedUntilMs > untilMs));
  const workerIds = new Set<string>();
  for (const handler of shortened) {
    const orphaned = state.orphanedJobs.get(handler.jobId);
    if (orphaned === handler) state.orphanedJobs.set({ ...orphaned, awaitedUntilMs: untilMs });
    else workerIds.add(handler.workerId);
  }
  for (const workerId of workerIds) {
    const worker = state.workers.get(workerId) as WorkerEntry;
    const listed = worker.stoppedHandlers.map((it) => (shortened.has(it) ? { ...it, awaitedUntilMs: untilMs } : it));
    state.workers.setStoppedHandlers(worker, listed);
  }
  wakeSuccessors(state, entry, [...shortened]);
}
