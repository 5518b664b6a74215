import { StepFailed } from '@synod/client';
import type { HandlerContext } from '@synod/client';
import { expectThat } from '../../../common/violation.js';
import type { ObservedEntry } from '../../../checkers/observed-entry.js';
import type { CountEvent } from '../../../common/counts.js';

const RULES = {
  branch: 'a booking that is being undone never goes on, not even after a plain retry',
  replay: 'a handler that has gone on from an error gets the same error in every replay',
  tries: 'a step throws StepFailed after its last try, and no sooner',
  key: 'all tries of a step have the same key',
  undone: 'a handler that has finished cleaning up has undone its work',
} as const;

export const RESERVE_TRIES = 2;

type Attempt = Pick<HandlerContext, 'jobId' | 'fencingToken'>;

interface Progress {
  reserveRuns: number;
  reserveKey?: string;
  /** The error that the handler has caught last. */
  lastCause?: Error;
  /** The attempt that first ran the step `release`, and the error that led there. */
  undo?: { readonly token: bigint; readonly cause: string };
}

/** Checks the tries of a booking's steps, and that its handler stays on the branch that it has taken. */
export class BranchChecker {
  private readonly jobs = new Map<string, Progress>();

  constructor(private readonly count: CountEvent) {}

  learn({ events }: ObservedEntry): void {
    for (const event of events) {
      if (event.type !== 'jobFinished' || event.state !== 'succeeded') continue;
      expectThat(this.jobs.get(event.jobId)?.undo === undefined, RULES.branch, `${event.jobId} has succeeded`);
      // A retry of a job that has succeeded starts afresh.
      this.jobs.delete(event.jobId);
    }
  }

  reserveRuns(jobId: string): number {
    return this.progressOf(jobId).reserveRuns;
  }

  reserving(attempt: Attempt, key: string): void {
    const { jobId } = attempt;
    const progress = this.progressOf(jobId);
    expectThat(this.undoBefore(attempt) === undefined, RULES.branch, `${jobId} reserves again`);
    progress.reserveKey ??= key;
    expectThat(key === progress.reserveKey, RULES.key, jobId);
    progress.reserveRuns += 1;
  }

  confirming(attempt: Attempt): void {
    expectThat(this.undoBefore(attempt) === undefined, RULES.branch, `${attempt.jobId} confirms`);
  }

  caught(attempt: Attempt, cause: Error): void {
    const progress = this.progressOf(attempt.jobId);
    const detail = `${attempt.jobId} got ${describeError(cause)}`;
    progress.lastCause = cause;
    if (cause instanceof StepFailed) {
      expectThat(cause.tries === RESERVE_TRIES && progress.reserveRuns >= RESERVE_TRIES, RULES.tries, detail);
    }
    const undo = this.undoBefore(attempt);
    if (undo === undefined) return;
    expectThat(describeError(cause) === undo.cause, RULES.replay, `${detail} after ${undo.cause}`);
    this.count(`replayed ${cause.name}`);
  }

  releasing({ jobId, fencingToken }: Attempt, cause: Error): void {
    this.progressOf(jobId).undo ??= { token: BigInt(fencingToken), cause: describeError(cause) };
  }

  /** Call this when the cluster shows the job's clean-up as finished. */
  cleanedUp(jobId: string): void {
    const { reserveRuns, lastCause, undo } = this.progressOf(jobId);
    // After StepFailed, the cancellation may have hit the step `release` itself.
    if (reserveRuns === 0 || lastCause instanceof StepFailed) return;
    expectThat(undo !== undefined, RULES.undone, jobId);
  }

  /** An attempt that was replaced may run on for a while, and knows nothing of what later attempts have done. */
  private undoBefore({ jobId, fencingToken }: Attempt): Progress['undo'] {
    const { undo } = this.progressOf(jobId);
    return undo !== undefined && undo.token <= BigInt(fencingToken) ? undo : undefined;
  }

  private progressOf(jobId: string): Progress {
    const progress = this.jobs.get(jobId) ?? { reserveRuns: 0 };
    this.jobs.set(jobId, progress);
    return progress;
  }
}

function describeError(error: Error): string {
  if (!(error instanceof StepFailed)) return error.name;
  const { stepName, errorName, message, data, tries } = error;
  return JSON.stringify({ stepName, errorName, message, data, tries });
}
