import { AsyncResource } from 'node:async_hooks';
import type { Clock, Timers } from '@synod/base';
import type { WireAssignment, WireJournalAnswer, WireJournalWriteInput } from '@synod/wire';
import type { SubmitMiddleware } from '../../middleware/submissions.js';
import { systemTime } from '../../system-time.js';
import type { HeldAttempt } from '../core/attempt.js';
import { runOutsideAttempts } from '../core/attempt-scope.js';
import type { AttemptState } from '../core/attempt-state.js';
import { DurableRun } from './durable-run.js';
import type { EntryWrite } from './host.js';

/** Where a worker's journal writes go: to a coordinator, or to a test client. */
export interface JournalWriter {
  /** Sends a write before any later report. Calls `onAnswer` at most once. */
  write(write: Omit<WireJournalWriteInput, 'sequence'>, onAnswer: (answer: WireJournalAnswer) => void): void;
  /** Runs around the creation of called jobs. */
  readonly submitMiddleware?: readonly SubmitMiddleware[] | undefined;
  /** Whether the worker has an open session, and has got the cancellations that it had missed. Defaults to true. */
  isInSession?(): boolean;
  /** The timers for the timeouts and back-offs of steps. Defaults to the system's. */
  readonly timers?: Timers;
  /** Whether a step's next try starts without its delay. */
  readonly skipsDelays?: boolean;
}

export interface AttemptRunsModules {
  readonly clock: Clock;
  readonly journal: JournalWriter | undefined;
  /** Whether the attempt certainly still belongs to this worker. */
  confirmOwnership(attempt: HeldAttempt): boolean;
  /** Called when the cluster has answered that the attempt is no longer its job's current one. */
  onStale(attempt: HeldAttempt): void;
}

/** Creates the {@link DurableRun} of each attempt that uses durable steps, and connects it to the worker. */
export class AttemptRuns {
  /**
   * A `DurableRun` runs in its handler's asynchronous context. Its calls into the worker switch to the worker's
   * context. Otherwise a new connection or the next job's handler would inherit whatever this handler keeps in an
   * `AsyncLocalStorage`.
   */
  private readonly workerContext = runOutsideAttempts(() => new AsyncResource('SynodWorker'));

  constructor(private readonly modules: AttemptRunsModules) {}

  create(attempt: HeldAttempt, assignment: WireAssignment): DurableRun {
    const { clock, journal } = this.modules;
    const { workerContext } = this;
    const { journalVersion, cleansUp } = assignment;
    const cleanUpTimeoutMs = Number(assignment.spec?.cleanUpTimeoutMs ?? 0);
    return new DurableRun({
      handlerName: attempt.handlerName,
      hasSecretPayload: assignment.spec?.handler?.secretPayload === true,
      hasStore: attempt.hasStore,
      journal: assignment.journal,
      journalScope: assignment.journalScope,
      journalVersion,
      patches: assignment.patches,
      pendingPatches: assignment.pendingPatches,
      mayHaveUnrecordedStep: assignment.mayHaveUnrecordedStep === true,
      publishedPosition: Number(assignment.publishedPosition),
      payload: attempt.payload,
      cleanUpTimeoutMs,
      cleansUp,
      timers: journal?.timers ?? systemTime,
      skipsDelays: journal?.skipsDelays === true,
      isAtMostOnce: attempt.isAtMostOnce,
      killGraceMs: attempt.killGraceMs,
      safeguards: attempt.safeguards,
      replayLog: attempt.replayLog,
      submitMiddleware: journal?.submitMiddleware,
      inheritedLimitKey: attempt.inheritLimitKey === false ? undefined : attempt.limitKey,
      signal: () => attempt.signal,
      hasHandlerEnded: () => attempt.state.hasHandlerEnded,
      isStopping: () => (attempt.abortReason ?? attempt.deferral ?? attempt.retryRequest) !== undefined,
      isGivenUp: () => isGivenUp(attempt.state),
      confirmOwnership: () => workerContext.runInAsyncScope(() => this.modules.confirmOwnership(attempt)),
      isCancelled: () => attempt.state.stop?.cause === 'cancelled',
      leavesCleanUpToNextAttempt: () => cleanUpTimeoutMs > 0 && !cleansUp && !attempt.state.stop?.isForced,
      endsLastRetry: (end) =>
        attempt.failures > 0 &&
        end.outcome === 'ATTEMPT_STATE_FAILED' &&
        attempt.deferral === undefined &&
        !attempt.retries.isRetriedAfter(end),
      clusterTimeMs: () => this.clusterTimeMs(assignment, attempt.state),
      log: (message) => attempt.log(message),
      warn: (message) => attempt.warn(message),
      store: () => attempt.store(),
      transfer: (start) => workerContext.runInAsyncScope(() => attempt.withoutTimeout(start(attempt.store()))),
      monotonicMs: () => clock.monotonicMs(),
      write: (write, onAnswer) => workerContext.runInAsyncScope(() => this.write(attempt, write, onAnswer)),
      leave: (exit) => workerContext.runInAsyncScope(() => attempt.leave(exit)),
    });
  }

  /** The time of the assignment on the cluster's clock, plus the time since the handler started. */
  private clusterTimeMs({ assignedAtMs }: WireAssignment, { start }: AttemptState): number {
    const elapsedMs = start === undefined ? 0 : this.modules.clock.monotonicMs() - start.monotonicMs;
    return Number(assignedAtMs ?? start?.wallMs ?? 0) + elapsedMs;
  }

  private write(attempt: HeldAttempt, write: EntryWrite, onAnswer: (answer: WireJournalAnswer) => void): void {
    // The cluster would only answer that the write is stale.
    if (attempt.state.kind === 'ended' || attempt.state.stop?.cause === 'outdated') return;
    // With a result that came too late, the clean-up might find no step to throw from, and so undo nothing.
    if (write.step && !write.step.error && attempt.isFollowedByCleanUp) return;
    const ref = { jobId: attempt.jobId, attempt: attempt.attempt, fencingToken: attempt.fencingToken };
    this.modules.journal?.write({ attempt: ref, ...write }, (answer) => {
      if (answer.outcome === 'JOURNAL_OUTCOME_ACCEPTED') attempt.updateTries(answer);
      onAnswer(answer);
      if (answer.outcome === 'JOURNAL_OUTCOME_STALE' && attempt.state.kind !== 'ended') this.modules.onStale(attempt);
    });
  }
}

/** A handler that returns after a cancellation still succeeds, so a cancellation doesn't give the attempt up. */
function isGivenUp({ kind, stop }: AttemptState): boolean {
  return kind === 'ended' || (stop !== undefined && stop.cause !== 'cancelled');
}
