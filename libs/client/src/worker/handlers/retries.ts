import { inspect } from 'node:util';
import { DELAY_MAX_MS, MESSAGE_MAX_CHARACTERS, type WireAssignment, type WireAttemptEndInput } from '@synod/wire';
import { unlessThrown } from '../../values/text-of.js';
import { describeThrown } from './thrown.js';

/** The policy under which a job without one of its own is retried on request: three retries. */
const DEFAULT_POLICY = { maxAttempts: 4 };

const NO_TRY_LEFT = 'the job has no try left';

/** Thrown by `context.retry` to leave the handler. Its `cause` is the error that the handler has passed. */
export class Retry extends Error {
  override readonly name = 'Retry';

  constructor(
    readonly delayMs?: number,
    cause?: unknown,
  ) {
    super('the handler asked for a retry', cause === undefined ? {} : { cause });
  }
}

/** Thrown by `context.retry` if the job can't be retried, and the handler has passed no error to fail it with. */
export class RetryRefused extends Error {
  override readonly name = 'RetryRefused';
}

/** A handler that throws this error, or one of a subclass, fails its job at once, whatever the retry policy says. */
export class UnrecoverableError extends Error {
  constructor(message?: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.name = new.target.name;
  }
}

/** Decides whether one attempt is retried. The cluster has the last word, and follows the same rules. */
export class AttemptRetries {
  /** Set once the handler has asked for a retry that the job can have. */
  request: Retry | undefined;
  /** Why a request was refused, if its error doesn't say so. A stored step may have renewed the job's tries since. */
  private lastRefusal: string | undefined;

  constructor(private readonly assignment: WireAssignment) {}

  /** Returns what `context.retry` throws. The first request counts. */
  ask(delayMs: number | undefined, error: unknown): unknown {
    if (this.request !== undefined) return this.request;
    const request = new Retry(delayMs === undefined ? undefined : checkedDelayMs(delayMs), error);
    const refusal = this.refusal();
    if (refusal === undefined) {
      this.request = request;
      return request;
    }
    this.lastRefusal = error === undefined ? undefined : refusal;
    return error ?? new RetryRefused(`the handler asked for a retry, but ${refusal}`);
  }

  /** Whether the job runs again if its handler throws `error`. */
  willRetry(error: unknown): boolean {
    if (this.request !== undefined) return true;
    if (isUnrecoverable(error)) return false;
    return this.policyRetries(describeThrown(error).name ?? '');
  }

  /** Whether the job runs again after an attempt that has failed or timed out with this report. */
  isRetriedAfter({ outcome, errorType = '', retryAdvice }: WireAttemptEndInput): boolean {
    if (retryAdvice) return retryAdvice.isRequested === true;
    return this.policyRetries(outcome === 'ATTEMPT_STATE_TIMED_OUT' ? 'timedOut' : errorType);
  }

  private policyRetries(errorType: string): boolean {
    const { triesLeft, notRetriedErrors } = this.assignment;
    return triesLeft > 1 && !notRetriedErrors.includes(errorType);
  }

  /** Adds to the outcome of a failed attempt what the cluster should do next, or why it won't do as the handler said. */
  advise(end: WireAttemptEndInput, error: unknown): void {
    const { hasRetryPolicy } = this.assignment;
    if (this.request !== undefined) {
      const defaultPolicy = hasRetryPolicy ? null : DEFAULT_POLICY;
      end.retryAdvice = { isRequested: true, delayMs: this.request.delayMs, defaultPolicy };
    } else if (isUnrecoverable(error)) {
      end.retryAdvice = { isFinal: true };
    } else if (this.lastRefusal !== undefined && this.lastRefusal !== NO_TRY_LEFT) {
      addNote(end, `the handler asked for a retry, but ${this.lastRefusal}`);
    }
  }

  /** Returns why the handler can't ask for a retry, or undefined if it can. */
  private refusal(): string | undefined {
    const { spec, hasRetryPolicy, triesLeft, failedAttempts } = this.assignment;
    if (spec?.mode === 'EXECUTION_MODE_AT_MOST_ONCE') return 'mode atMostOnce forbids running the job again';
    const tries = hasRetryPolicy ? triesLeft : DEFAULT_POLICY.maxAttempts - failedAttempts;
    return tries > 1 ? undefined : NO_TRY_LEFT;
  }
}

/** Rounds a delay up to whole milliseconds. A negative delay, a time in the past, is 0. */
export function checkedDelayMs(delayMs: number): number {
  if (!Number.isFinite(delayMs) || delayMs > DELAY_MAX_MS) {
    throw new RangeError(`retry takes a number of milliseconds from now, up to 366 days, not ${inspect(delayMs)}`);
  }
  return Math.max(0, Math.ceil(delayMs));
}

export function isUnrecoverable(error: unknown): boolean {
  return unlessThrown(() => error instanceof UnrecoverableError) === true;
}

/** Appends a remark to the message of a failed attempt. */
export function addNote(end: WireAttemptEndInput, note: string): void {
  const suffix = ` (${note})`;
  const start = (end.message ?? '').slice(0, MESSAGE_MAX_CHARACTERS - suffix.length);
  // The cut may have left half of a surrogate pair.
  end.message = start.replace(/\p{Surrogate}$/u, '') + suffix;
}
