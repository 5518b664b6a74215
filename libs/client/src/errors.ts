import { TypedError } from '@synod/base';

/** Identifies the kind of error. The codes are stable, so programs can match on them. */
export type SynodClientErrorCode =
  /** No coordinator is reachable or serving, or this process is overloaded. The message says which. */
  | 'unavailable'
  | 'deadlineExceeded'
  /** The request is invalid. See `violations` for details. */
  | 'invalidArgument'
  | 'notFound'
  /** The cluster is overloaded, or a queue is at its cap (the reason `QUEUE_CAP_REACHED`). Retry after `retryAfterMs`. */
  | 'resourceExhausted'
  | 'failedPrecondition'
  /**
   * The operation conflicted with another change, or took too long. It changed nothing. Read the current state before
   * retrying.
   */
  | 'aborted'
  /** A watch for events can't resume from the given cursor, because the events after that cursor are no longer kept. */
  | 'outOfRange'
  | 'unauthenticated'
  | 'permissionDenied'
  | 'unimplemented'
  /** The value store has lost or changed a value. The reason is `VALUE_MISSING` or `VALUE_DAMAGED`. */
  | 'dataLoss'
  /** The caller's signal was aborted. */
  | 'cancelled'
  /** `wait` reached its `timeoutMs`. The job keeps running. */
  | 'waitTimedOut'
  /** The job finished without succeeding. See {@link JobFailedError}. */
  | 'jobFailed'
  /** This client, submitter or worker was closed. */
  | 'closed'
  /** The submitter has reached `maxPendingJobs`. Await `room()` before submitting more. */
  | 'submitterFull'
  /** A newer process has registered with the same worker id, so this worker has stopped. */
  | 'incarnationOutdated'
  /** An unexpected response or error that fits no other code. */
  | 'internal';

export interface FieldViolation {
  readonly field: string;
  readonly description: string;
  /** A stable code, such as `JOBS_TOO_LARGE`. Most violations have none. */
  readonly reason?: string;
}

export interface SynodClientErrorFacts {
  readonly code: SynodClientErrorCode;
  /**
   * The coordinator's reason code, in UPPER_SNAKE_CASE. `UNREACHABLE` if no coordinator responded, `OUT_OF_DESCRIPTORS`
   * if this process had no file descriptor to connect with, and empty if the coordinator gave no reason.
   */
  readonly reason: string;
  /** The coordinators that were tried. Set when the code is `unavailable`. */
  readonly addresses: readonly string[];
  readonly violations: readonly FieldViolation[];
  readonly retryAfterMs: number | undefined;
  /** Set if a write failed but may have taken effect, or may still do so. Any other error of a write is final. */
  readonly mayHaveTakenEffect?: true | undefined;
  /** Set if a submission failed but may have been accepted anyway. Retry with this key to avoid a duplicate job. */
  readonly idempotencyKey: string | undefined;
  /** Set if the events after a watch's cursor are no longer kept. A new watch can start from this cursor. */
  readonly oldestCursor?: string | undefined;
}

/** The error class of this library. The message says what to do next. */
export class SynodClientError extends TypedError<SynodClientErrorFacts> {}

/**
 * Creates a {@link SynodClientError}. Details that the caller omits, such as `reason` or `addresses`, get empty values.
 */
export function clientError(
  code: SynodClientErrorCode,
  message: string,
  facts: Partial<Omit<SynodClientErrorFacts, 'code'>> & { readonly cause?: unknown } = {},
): SynodClientError {
  const { cause, ...rest } = facts;
  return new SynodClientError(
    { code, reason: '', addresses: [], violations: [], retryAfterMs: undefined, idempotencyKey: undefined, ...rest },
    message,
    cause === undefined ? undefined : { cause },
  );
}

/** Creates the `cancelled` error for an aborted signal, with the signal's reason as its cause. */
export function abortedError(signal: AbortSignal | undefined): SynodClientError {
  return clientError('cancelled', 'the operation was aborted by its signal', { cause: signal?.reason });
}

/** @internal Creates the `invalidArgument` error for an option of a worker. */
export function invalidOption(field: string, description: string): SynodClientError {
  return clientError('invalidArgument', description, { violations: [{ field, description }] });
}

/** Creates an `invalidArgument` error. `description` follows the field name, as in `must be …` or `is missing`. */
export function invalid(field: string, description: string): SynodClientError {
  return clientError('invalidArgument', `${field} ${description}`, { violations: [{ field, description }] });
}
