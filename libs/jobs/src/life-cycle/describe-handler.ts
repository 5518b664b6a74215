import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { SUCCESSORS_WAIT_LEVEL } from '../model/records/feature-levels.js';
import type { HandlerOrigin, ListedHandler, StoppedHandler } from '../model/records/workers/stopped-handler.js';
import type { AttemptEntry } from '../model/storage/attempt-entry.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { exclusiveKey } from '../model/tables/jobs/unique-keys.js';
import { MAX_STOPPED_HANDLER_WAIT_MS } from './clean-up-clock.js';

/** Adds what the state knows about a handler. Returns undefined if the attempt is not known to be the worker's. */
export function describeHandler(
  state: JobsState,
  { timeMs }: EntryContext,
  workerId: string,
  handler: StoppedHandler,
): ListedHandler | undefined {
  const { jobs } = state;
  const job = jobs.find(handler.jobId);
  const attempt = job?.attempts.find((it) => it.attempt === handler.attempt && it.workerId === workerId);
  if (job === undefined || attempt === undefined) return undefined;
  const callers: string[] = [];
  for (let call = job.calledBy; call !== undefined; call = jobs.find(call.jobId)?.calledBy) callers.push(call.jobId);
  const listed = { ...handler, workerId, callers };
  if (state.featureLevel < SUCCESSORS_WAIT_LEVEL) return listed;
  const origin = originOf(state, jobs.find(callers.at(-1) ?? job.jobId) ?? job);
  return { ...listed, origin, awaitedUntilMs: endOfWaitMs(job, attempt, timeMs) };
}

function originOf({ jobs }: JobsState, job: JobEntry): HandlerOrigin {
  const parents: string[] = [];
  let outermost = job;
  let step: number | undefined;
  for (let { part } = job; part !== undefined; { part } = outermost) {
    const parent = jobs.find(part.parent);
    if (parent === undefined) break;
    parents.push(parent.jobId);
    if (part.step !== undefined) step = part.index;
    outermost = parent;
  }
  const { terms, firing } = outermost;
  const uniqueKey = exclusiveKey(terms);
  return {
    parents,
    ...(step !== undefined && { step }),
    queue: terms.queue,
    ...(uniqueKey !== undefined && { uniqueKey }),
    ...(firing && { scheduleId: firing.scheduleId }),
  };
}

/**
 * A worker lists a handler at the end of its grace period, and then reports the attempt. So if the attempt has ended
 * already, the worker has been cut off, and the wait doesn't start again.
 */
function endOfWaitMs(job: JobEntry, attempt: AttemptEntry, nowMs: number): number {
  if (isForced(job)) return nowMs;
  const endedAtMs = Math.max(0, Math.min(attempt.finishedAtMs ?? nowMs, nowMs));
  const graceLeftMs = attempt.state === 'lost' ? job.terms.killGraceMs : 0;
  return endedAtMs + graceLeftMs + MAX_STOPPED_HANDLER_WAIT_MS;
}

/** Whether the job was cancelled with `force`. The timeout of a clean-up leaves no grace period either, but doesn't count. */
export function isForced({ terminated, journal }: JobEntry): boolean {
  return terminated && journal?.cleanUp?.state !== 'timedOut';
}
