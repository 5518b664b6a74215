import { REASONS, type HeldAttempt } from '../worker/core/attempt.js';
import { JobCancelled } from '../worker/durable/errors.js';
import { delayMsOf, Snoozed } from '../worker/handlers/snooze.js';

/**
 * What a middleware's `next` rejects with if the attempt was told to stop. `cause` is what the handler has thrown, if
 * anything.
 */
export class AttemptStopped extends Error {
  override readonly name = 'AttemptStopped';

  constructor(
    readonly outcome: 'cancelled' | 'timedOut' | 'lost',
    message: string,
    options?: { readonly cause?: unknown },
  ) {
    super(message, options);
  }
}

/**
 * Whether an error from a middleware's `next` means that the attempt has failed or timed out. It is false for a snooze,
 * a cancellation and a lost attempt, which an error tracker should not report.
 */
export function isFailure(error: unknown): boolean {
  return error instanceof AttemptStopped
    ? error.outcome === 'timedOut'
    : !(error instanceof Snoozed || error instanceof JobCancelled);
}

/** @internal Returns an error if the attempt's outcome doesn't depend on what its handler returns or throws. */
export function overridingError(attempt: HeldAttempt, cause?: unknown): Error | undefined {
  const { state, deferral, misuse } = attempt;
  const stopCause = state.stop?.cause;
  if (stopCause === 'uncaughtError') return (attempt.error as Error | undefined) ?? new Error(REASONS[stopCause]);
  if (misuse !== undefined && stopCause === undefined) return misuse;
  if (deferral !== undefined && (stopCause === undefined || stopCause === 'evicted'))
    return new Snoozed(delayMsOf(deferral), deferral.kind === 'suspended' ? deferral.waitName : undefined);
  if (stopCause === undefined) return attempt.retryRequest;
  const outcome = stopCause === 'cancelled' || stopCause === 'timedOut' ? stopCause : 'lost';
  if (cause instanceof AttemptStopped) return cause;
  return new AttemptStopped(outcome, REASONS[stopCause], cause === undefined ? undefined : { cause });
}
