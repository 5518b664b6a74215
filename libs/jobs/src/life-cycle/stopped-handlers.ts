// What it means for a job that one of its handlers is still running after it was told to stop (ADR 0097).
import { compareText } from '../collections/compare.js';
import type { JobsState } from '../model/jobs-state.js';
import type { JobId } from '../model/records/jobs/job.js';
import type { ListedHandler } from '../model/records/workers/stopped-handler.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { replaceJournal } from './replace-journal.js';

export interface HandlersInTheWay {
  /** A handler that the job's clean-up waits for. While there is one, the job starts on no worker. */
  readonly awaited: ListedHandler | undefined;
  /** The job's own handlers. It can't start on their workers. */
  readonly own: readonly ListedHandler[];
}

/** Returns the stopped handlers that restrict the job's next attempt, or undefined if none does. */
export function handlersInTheWay(state: JobsState, jobId: JobId): HandlersInTheWay | undefined {
  const job = state.workers.stoppedHandlers.has(jobId) ? state.jobs.peek(jobId) : undefined;
  if (job === undefined) return undefined;
  const handlers = handlersOf(state, job);
  const mayWait = job.journal?.cleanUp?.awaitsHandlersUntilMs !== undefined;
  const awaited = mayWait ? handlers.find((handler) => isUndoneBy(job, handler)) : undefined;
  // A clean-up that has stopped waiting may run beside the handler, because there may be no other worker.
  const own = handlers.filter((handler) => handler.jobId === jobId && !isUndoneBy(job, handler));
  return awaited === undefined && own.length === 0 ? undefined : { awaited, own };
}

/** Call this for a clean-up that runs. Records a handler that is still doing the work to be undone, if there is one. */
export function noteOvertaking(state: JobsState, job: JobEntry): void {
  const { journal } = job;
  if (journal?.cleanUp === undefined || journal.cleanUp.overtook !== undefined) return;
  const handler = handlersOf(state, job).find((it) => isUndoneBy(job, it));
  if (handler === undefined) return;
  const { jobId, attempt, steps } = handler;
  replaceJournal(state, job, { ...journal, cleanUp: { ...journal.cleanUp, overtook: { jobId, attempt, steps } } });
}

/** Whether the worker of the job's active attempt has said that it can't stop that attempt. */
export function isActiveAttemptHung(state: JobsState, job: JobEntry): boolean {
  return handlersOf(state, job).some(
    ({ jobId, attempt }) => jobId === job.jobId && attempt === job.activeAttempt?.attempt,
  );
}

/** The handlers are sorted, because the order of the index differs between replicas. */
function handlersOf({ workers }: JobsState, { jobId }: JobEntry): ListedHandler[] {
  const handlers = [...(workers.stoppedHandlers.get(jobId) ?? [])];
  return handlers.sort(
    (left, right) =>
      compareText(left.jobId, right.jobId) ||
      right.attempt - left.attempt ||
      compareText(left.workerId, right.workerId),
  );
}

/** Whether the job is cleaning up, and the handler does work from before that, as opposed to an undo. */
function isUndoneBy({ jobId, journal }: JobEntry, handler: ListedHandler): boolean {
  if (journal?.cleanUp?.state !== 'running') return false;
  const { afterAttempt } = journal.cleanUp;
  if (handler.jobId === jobId) return handler.attempt <= afterAttempt;
  const calledJobId = handler.callers[handler.callers.indexOf(jobId) - 1] ?? handler.jobId;
  return !journal.entries.some(
    ({ attempt, children }) => attempt > afterAttempt && children?.some((child) => child.jobId === calledJobId),
  );
}
