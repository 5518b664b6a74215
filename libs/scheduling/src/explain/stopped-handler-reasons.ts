import type { JobRecord, JobsView, ListedHandler, StoppedHandler } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';
import { workerAvailability } from './worker-reasons.js';

/** Returns the reason of a job that waits for a handler which was told to stop, and is still running. */
export function stoppedHandlerReasons(
  view: JobsView,
  job: JobRecord,
  isReachable: (workerId: string) => boolean,
  nowMs: number,
): PendingReason[] {
  const { awaited, own = [] } = view.handlersInTheWay(job.jobId) ?? {};
  if (awaited !== undefined) {
    const message = `its clean-up waits, because ${stillRunningText(job, awaited)}`;
    const remedy = `restart the worker ${awaited.workerId}`;
    return [{ code: 'handlerRunning', message, remedy, untilMs: job.journal?.cleanUp?.awaitsHandlersUntilMs }];
  }
  const [handler] = own;
  if (handler === undefined) return [];
  const isUsable = (workerId: string) => isReachable(workerId) && own.every((it) => it.workerId !== workerId);
  if (workerAvailability(view, job, isUsable, nowMs).reason === undefined) return [];
  const message = `${stillRunningText(job, handler)}, and no other worker is free`;
  const remedy = `restart the worker ${handler.workerId}, or start another one`;
  return [{ code: 'handlerRunning', message, remedy, untilMs: undefined }];
}

/** Returns the reason of a job with the wait reason `stoppedHandler`. */
export function successorReason(view: JobsView, { jobId, waitsUntilMs }: JobRecord): PendingReason {
  const handler = view.awaitedHandler(jobId);
  // A job stops being a successor if, for example, a retry of its called job succeeds during the wait.
  const { message, remedy } =
    handler === undefined
      ? { message: 'it waits for a handler that was told to stop', remedy: 'wait for it' }
      : {
          message: `the handler of ${handler.jobId} was told to stop, but is still running${stepsText(handler)} on ${handler.workerId}`,
          remedy: `wait for it, or start this job beside it: synod job cancel ${handler.jobId} --force`,
        };
  return { code: 'handlerRunning', message, remedy, untilMs: waitsUntilMs };
}

/** Continues the summary of a job with an active attempt that can't stop, or that may be unable to start. */
export function stoppedHandlerNote(view: JobsView, { jobId, state, attempts }: JobRecord): string {
  const active = attempts.at(-1);
  if (state === 'assigned') {
    // A worker gives back a job that it can't start.
    const previous = attempts.at(-2);
    if (previous?.end?.errorType !== 'notStarted' || previous.workerId !== active?.workerId) return '';
    return `, which gave it back last time: ${previous.end.message}`;
  }
  const inTheWay = state === 'running' ? view.handlersInTheWay(jobId) : undefined;
  const handler = inTheWay?.awaited ?? inTheWay?.own[0];
  if (handler?.jobId !== jobId || handler.attempt !== active?.attempt) return '';
  return `; its handler was told to stop, but is still running${stepsText(handler)}`;
}

/** Continues the words "still running" with the handler's steps. */
export function stepsText({ steps }: StoppedHandler): string {
  if (steps.length === 0) return '';
  return ` the ${steps.length === 1 ? 'step' : 'steps'} ${steps.map((name) => `"${name}"`).join(', ')}`;
}

function stillRunningText({ jobId }: JobRecord, handler: ListedHandler): string {
  const owner = handler.jobId === jobId ? 'its previous attempt' : `the called job ${handler.jobId}`;
  return `the handler of ${owner} is still running${stepsText(handler)} on ${handler.workerId}`;
}
