import type { Job, JobEvent } from '../../index.js';
import { START_UNKNOWN, hasStalled } from '../jobs/counters.js';
import { readEnvelope } from '../jobs/find.js';
import { jobJson } from '../jobs/json.js';
import { readResult } from '../jobs/read.js';
import type { Scope } from '../scope.js';

/** An entry of BullMQ's event stream. */
export type Fields = { readonly event: string } & Readonly<Record<string, string>>;

export const JOB_EVENT_TYPES = [
  'jobSubmitted',
  'jobWaits',
  'jobReady',
  'attemptAssigned',
  'attemptStarted',
  'attemptFinished',
  'jobRetried',
  'jobReopened',
  'jobFinished',
];

/** Whether BullMQ has nothing to show for this event. A prefetched job is active from its start, and any other from its assignment. */
export function isSilent({ type, prefetched = false }: JobEvent): boolean {
  return type === 'attemptStarted' ? !prefetched : prefetched;
}

/** Returns BullMQ's events for one of Synod's, without the job's id. `job` may be newer than the event. */
export async function translate(scope: Scope, event: JobEvent, job: Job): Promise<Fields[]> {
  const attempts = job.attempts.filter(({ assignedAtMs }) => assignedAtMs <= event.timeMs);
  const waiting = (fields = {}): Fields[] => [{ event: 'waiting', ...fields }];
  switch (event.type) {
    case 'jobSubmitted': {
      const { name, children } = await readEnvelope(scope, job);
      if (job.spec.delayMs || (job.spec.runAtMs ?? 0) > event.timeMs) return [{ event: 'added', name }];
      return [{ event: 'added', name }, ...waiting(children?.length ? { prev: 'waiting-children' } : {})];
    }
    case 'jobWaits':
      return event.waitsUntilMs ? [{ event: 'delayed', delay: String(event.waitsUntilMs) }] : [];
    case 'jobReady':
      return waiting({ prev: 'delayed' });
    case 'jobRetried': {
      const ended = attempts.findLast(({ finishedAtMs = Infinity }) => finishedAtMs <= event.timeMs);
      if (ended?.errorType === START_UNKNOWN) return [];
      const { backoff } = (await readEnvelope(scope, job)).opts;
      const isDelayed =
        ended?.state === 'failed' ? typeof backoff === 'object' && backoff.delay !== 0 : ended?.snoozeMs;
      return isDelayed ? [] : waiting({ prev: 'active' });
    }
    case 'jobReopened': {
      const previous = attempts.findLast(({ assignedAtMs }) => assignedAtMs < event.timeMs);
      return waiting({ prev: previous?.state === 'succeeded' ? 'completed' : 'failed' });
    }
    case 'attemptAssigned':
    case 'attemptStarted':
      return [{ event: 'active', prev: 'waiting' }];
    case 'attemptFinished':
      return attempts.some((attempt) => attempt.attempt === event.attempt && hasStalled(attempt))
        ? [{ event: 'stalled' }]
        : [];
    default:
      return translateEnd(scope, event, { ...job, attempts });
  }
}

async function translateEnd(scope: Scope, { jobState, timeMs }: JobEvent, job: Job): Promise<Fields[]> {
  if (jobState === 'succeeded')
    return [{ event: 'completed', returnvalue: await readResult(scope, job), prev: 'active' }];
  if (jobState !== 'failed') return [{ event: 'removed', prev: (job.spec.runAtMs ?? 0) > timeMs ? 'delayed' : 'wait' }];
  const { attemptsMade, opts } = jobJson(job, await readEnvelope(scope, job));
  const failed = { event: 'failed', failedReason: job.attempts.at(-1)?.message ?? '', prev: 'active' };
  return attemptsMade < (opts.attempts ?? 0)
    ? [failed]
    : [failed, { event: 'retries-exhausted', attemptsMade: String(attemptsMade) }];
}
