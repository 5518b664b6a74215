// How a processor ends its job's attempt, and keeps its lock until then.
import type { IQueueBackend } from 'bullmq';
import { UnrecoverableError } from '../../index.js';
import { missingJob, missingLock, refuse, warn } from '../errors.js';
import { warnOfLongFailure } from '../jobs/failures.js';
import { requireJob } from '../jobs/find.js';
import { backOffNote } from '../jobs/log-lines.js';
import { MAX_DURATION_MS } from '../jobs/spec.js';
import type { Scope } from '../scope.js';
import type { Ending, Recorded } from './active-job.js';
import type { Intake } from './intake.js';

interface Failure {
  readonly failedReason?: string;
  /** A JSON list of stacks, of which the last is this attempt's. */
  readonly stacktrace?: string;
}

/** Gives an error the name and stack of the one that the processor has thrown. BullMQ passes on only its texts. */
function withStack(error: Error, { stacktrace = '[]' }: Failure = {}): Error {
  const stack = (JSON.parse(stacktrace) as string[]).at(-1) ?? '';
  warnOfLongFailure(error.message, stack);
  return Object.assign(error, { stack, name: /^[\w$.]+(?=:|\n| \[)/.exec(stack)?.[0] ?? 'Error' });
}

/** An exponential back-off soon exceeds the cluster's longest delay. */
function cappedDelayMs(delayMs: number): number {
  if (delayMs > MAX_DURATION_MS) warn('On Synod, a back-off or moveToDelayed waits for at most 366 days.');
  return Math.min(delayMs, MAX_DURATION_MS);
}

function retrying(delayMs: number, failure: Failure | undefined): Ending {
  return ({ log, retry, isLastTry }) => {
    if (isLastTry) warn('On Synod, a job fails when it has had the attempts that it was added with, or 1000.');
    if (delayMs > 0) log(backOffNote(delayMs));
    retry(delayMs, withStack(new Error(failure?.failedReason), failure));
  };
}

export function outcomeMethods(scope: Scope, intake: Intake | undefined) {
  const { activeJobs, queue } = scope;

  /** Ends a job's attempt, and throws unless the cluster records the expected outcome. */
  async function end(
    id: string,
    token: string | undefined,
    command: string,
    expected: Recorded['outcome'],
    ending: Ending,
  ): Promise<number> {
    const job = activeJobs.find(queue, id, token);
    if (!job) {
      if (intake && token) throw missingLock(id, command);
      await requireJob(scope, id, command, 'active');
      return refuse(
        'Finishing a job from elsewhere than its worker',
        'do it in the processor, or use "synod job cancel"',
      );
    }
    const { outcome, finishedAtMs } = await job.end(ending);
    // If the cluster has refused the return value, BullMQ goes on to fail the job, and must still find it.
    const isResultRefused = expected === 'succeeded' && outcome === 'failed';
    if (!isResultRefused || intake?.isManual !== false) activeJobs.delete(queue, job);
    if (outcome === expected) return finishedAtMs ?? Date.now();
    if (outcome === 'cancelled') throw missingJob(id, command);
    if (outcome === 'lost') {
      warn(
        'On Synod, the jobs of a worker that is cut off for 10 seconds run again, whatever lockDuration says. ' +
          'Allow more time with "synod queue set QUEUE --lost-after".',
      );
    }
    const record = await scope.client.get(job.context.jobId).catch(() => undefined);
    const cause = record?.attempts.find(({ attempt }) => attempt === job.context.attempt)?.message;
    throw new Error(`Synod has recorded the attempt of job ${id} as ${outcome}${cause ? `: ${cause}` : ''}`);
  }

  /** A running worker's own loop fetches the next job, at no cost. */
  function next(token: string | undefined, fetchNext: boolean | undefined) {
    if (!intake?.isManual) return undefined;
    return fetchNext ? intake.fetch(token ?? '0') : [];
  }

  function extendLock(id: string, token: string | undefined, durationMs: number): boolean {
    const job = activeJobs.find(queue, id, token);
    if (!job) return false;
    job.lockedUntilMs = Date.now() + durationMs;
    job.wasLockExpired = false;
    return job.hasEnded || job.context.abortReason === undefined;
  }

  return {
    async moveToCompleted({ id = '' }, value, _removal, token, fetchNext) {
      const result = JSON.stringify(value) ?? 'null';
      const finishedOn = await end(id, token, 'moveToFinished', 'succeeded', () => Buffer.from(result));
      return { finishedOn, result: await next(token, fetchNext) };
    },

    async moveToFailed({ id = '' }, reason, _removal, token, fetchNext, failure) {
      const finishedOn = await end(id, token, 'moveToFinished', 'failed', () => {
        throw withStack(new UnrecoverableError(reason), failure);
      });
      return { finishedOn, result: await next(token, fetchNext) };
    },

    async moveToDelayed(id, _nowMs, askedMs, token, { skipAttempt, fieldsToUpdate, fetchNext } = {}) {
      const delayMs = cappedDelayMs(askedMs);
      if (skipAttempt && delayMs === 0) intake?.holdSlot();
      if (skipAttempt) await end(id, token, 'moveToDelayed', 'snoozed', ({ snooze }) => snooze(delayMs));
      else await end(id, token, 'moveToDelayed', 'failed', retrying(delayMs, fieldsToUpdate));
      return next(token, fetchNext);
    },

    async retryJob(id, _lifo, token, options) {
      await end(id, token, 'retryJob', 'failed', retrying(0, options?.fieldsToUpdate));
    },

    /** Answers that the worker needn't wait, because the cluster enforces rate limits. */
    async moveJobFromActiveToWait(id, token) {
      intake?.holdSlot();
      await end(id, token, 'moveJobFromActiveToWait', 'snoozed', ({ snooze }) => snooze(0));
      return 0;
    },

    extendLock: async (id, token, durationMs) => Number(extendLock(id, token, durationMs)),
    extendLocks: async (ids, tokens, durationMs) =>
      ids.filter((id, index) => !extendLock(id, tokens[index], durationMs)),
  } satisfies Partial<IQueueBackend>;
}
