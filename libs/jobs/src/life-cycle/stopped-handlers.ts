// Whatever undoes or replaces a stopped handler waits until that handler has returned (ADR 0097). `successors.ts` says
// which jobs those are. A clean-up waits in the state `ready`, where its own clock stands still, and the planner passes
// it over. Every other successor is `waiting`. If a wait ends too early, the record of a job says so.
import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import type { JobId } from '../model/records/jobs/job.js';
import { lineageOf } from '../model/records/workers/stopped-handler.js';
import type { ListedHandler } from '../model/records/workers/stopped-handler.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { replaceJournal } from './replace-journal.js';
import { handlersUnder, isSuccessor, predecessorsOf } from './successors.js';
import { isCleaningUp } from '../model/records/jobs/phase.js';

export interface HandlersInTheWay {
  /** A handler that the job's clean-up waits for. While there is one, the job starts on no worker. */
  readonly awaited: ListedHandler | undefined;
  /** The job's own handlers. It can't start on their workers. */
  readonly own: readonly ListedHandler[];
}

/** Returns the stopped handlers that restrict the next attempt of a ready job, or undefined if none does. */
export function handlersInTheWay(state: JobsState, jobId: JobId): HandlersInTheWay | undefined {
  const job = state.workers.stoppedHandlers.has(jobId) ? state.jobs.peek(jobId) : undefined;
  if (job === undefined) return undefined;
  const mayWait = job.journal?.cleanUp?.awaitsHandlersUntilMs !== undefined;
  const [awaited] = mayWait ? predecessorsOf(state, job) : [];
  // A clean-up that has stopped waiting may run beside the handler, because there may be no other worker.
  const own = handlersUnder(state, [jobId]).filter((it) => it.jobId === jobId && !isSuccessor(state, job, it));
  return awaited === undefined && own.length === 0 ? undefined : { awaited, own };
}

/** Returns the stopped handler that a job other than a clean-up has to wait for the longest, if there is one. */
export function awaitedHandler(state: JobsState, job: JobEntry): ListedHandler | undefined {
  if (isCleaningUp(job)) return undefined;
  const handlers = predecessorsOf(state, job);
  return handlers.sort((left, right) => (right.awaitedUntilMs ?? 0) - (left.awaitedUntilMs ?? 0))[0];
}

/**
 * Call this before a job becomes ready or gets an attempt. Makes the job wait if it has to, and returns whether it
 * waits. Otherwise, it notes the handlers that the job overtakes.
 */
export function waitForStoppedHandlers(state: JobsState, entry: EntryContext, job: JobEntry): boolean {
  const untilMs = awaitedHandler(state, job)?.awaitedUntilMs;
  if (untilMs === undefined) return false;
  if (untilMs <= entry.timeMs) {
    noteOvertaking(state, job);
    return false;
  }
  job.postponedMs += untilMs - entry.timeMs;
  state.jobs.waitForStoppedHandlers(job, untilMs);
  emitJobEvent(entry, job, { type: 'jobWaits', jobId: job.jobId, reason: 'stoppedHandler', untilMs });
  return true;
}

/** Call this when a job stops waiting for stopped handlers. Its deadlines are put off only by the time that has passed. */
export function resumeStartDeadlines({ timeMs }: EntryContext, job: JobEntry): void {
  job.postponedMs = Math.max(0, job.postponedMs - (job.waitsUntilMs - timeMs));
}

/** Call this for a job that goes on without waiting any longer. Records the handlers that are still running. */
export function noteOvertaking(state: JobsState, job: JobEntry): void {
  for (const handler of predecessorsOf(state, job)) noteOverlap(state, job, handler);
}

/** Records that a successor doesn't wait for a handler: in its clean-up if it has one, and otherwise in the stopped job. */
export function noteOverlap(state: JobsState, successor: JobEntry, handler: ListedHandler): void {
  const { journal } = successor;
  if (!isCleaningUp(successor) || journal?.cleanUp === undefined) return markOvertaken(state, handler, successor.jobId);
  if (journal.cleanUp.overtook !== undefined) return;
  const { jobId, attempt, steps } = handler;
  const cleanUp = { ...journal.cleanUp, overtook: { jobId, attempt, steps } };
  replaceJournal(state, successor, { ...journal, cleanUp });
}

/** Makes the handler's job need attention. A bulk retry of such jobs must not repeat the successor. */
export function markOvertaken({ jobs }: JobsState, { jobId }: ListedHandler, successorId: JobId): void {
  const stopped = jobs.find(jobId);
  if (stopped !== undefined && stopped.overtakenBy === undefined) jobs.setOvertakenBy(stopped, successorId);
}

/** Whether the job stays in the state after its end, so that it can still be marked, or cancelled with `force`. */
export function hasAwaitedHandler({ workers }: JobsState, jobId: JobId): boolean {
  return [...(workers.stoppedHandlers.get(jobId) ?? [])].some(({ origin }) => origin !== undefined);
}

/** Whether the worker of the job's active attempt has said that it can't stop that attempt. */
export function isActiveAttemptHung(state: JobsState, job: JobEntry): boolean {
  return handlersUnder(state, [job.jobId]).some(
    ({ jobId, attempt }) => jobId === job.jobId && attempt === job.activeAttempt?.attempt,
  );
}

/** Moves the finished jobs to the history that have stayed in the state only for a handler which has now returned. */
export function letJobsLeave(state: JobsState, handler: ListedHandler): void {
  for (const jobId of lineageOf(handler)) {
    const job = hasAwaitedHandler(state, jobId) ? undefined : state.jobs.find(jobId);
    if (job !== undefined) state.jobs.letLeaveIfSettled(job);
  }
}
