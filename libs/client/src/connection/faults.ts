import { RpcSetupError, toRpcError } from '@synod/rpc';
import type { StatusName } from '@synod/wire';
import { clientError, SynodClientError, type SynodClientErrorCode } from '../errors.js';

const UPGRADE_ADVICE = 'the cluster is too old: upgrade it to version 0.8 or later, without --feature-level-max';
const UNKNOWN_CALL_ADVICE =
  "the cluster is too old for this call: upgrade its coordinators to this library's version, or check that the address is a coordinator's";

const CODES: Readonly<Partial<Record<StatusName, SynodClientErrorCode>>> = {
  // A coordinator that shuts down ends its open calls with CANCELLED, so treat that status as `unavailable`.
  CANCELLED: 'unavailable',
  INVALID_ARGUMENT: 'invalidArgument',
  DEADLINE_EXCEEDED: 'deadlineExceeded',
  NOT_FOUND: 'notFound',
  PERMISSION_DENIED: 'permissionDenied',
  RESOURCE_EXHAUSTED: 'resourceExhausted',
  FAILED_PRECONDITION: 'failedPrecondition',
  ALREADY_EXISTS: 'failedPrecondition',
  ABORTED: 'unavailable',
  OUT_OF_RANGE: 'outOfRange',
  UNIMPLEMENTED: 'unimplemented',
  UNAVAILABLE: 'unavailable',
  UNAUTHENTICATED: 'unauthenticated',
};

/**
 * A call that fails with the gRPC status ABORTED is normally retried. These are the error reasons for which it is not,
 * because a retry would fail in the same way.
 */
const DECIDED: ReadonlySet<string> = new Set(['REVISION_MISMATCH', 'TRANSFER_TIMED_OUT', 'TRANSFER_BUSY']);

/** Matches the grpc-js error messages for a stream whose connection was closed. */
const BROKEN_STREAM = /RST_STREAM|GOAWAY|Connection dropped|ECONNRESET|write after end|EPIPE/;

/** Converts the error of a call or a stream to a {@link SynodClientError}. */
export function toClientError(error: unknown): SynodClientError {
  if (error instanceof SynodClientError) return error;
  if (error instanceof RpcSetupError) return clientError('invalidArgument', error.message, { cause: error });
  const { facts, message } = toRpcError(error);
  const { reason, violations, retryAfterMs } = facts;
  if (facts.status === 'UNIMPLEMENTED' && reason === '') {
    return clientError('unimplemented', UNKNOWN_CALL_ADVICE, { cause: error });
  }
  return clientError(codeOf(facts.status, reason, message), message, {
    reason,
    violations,
    retryAfterMs,
    ...(reason === 'CURSOR_OUTDATED' && { oldestCursor: facts.metadata['oldestCursor'] }),
    cause: error,
  });
}

/** The error for a cluster that has turned out to be older than this library supports. */
export function clusterTooOld(code: SynodClientErrorCode): SynodClientError {
  return clientError(code, UPGRADE_ADVICE, { reason: 'FEATURE_LEVEL_TOO_LOW' });
}

function codeOf(status: StatusName, reason: string, message: string): SynodClientErrorCode {
  if (reason === 'INCARNATION_OUTDATED') return 'incarnationOutdated';
  if (reason === 'VALUE_MISSING' || reason === 'VALUE_DAMAGED') return 'dataLoss';
  if (reason === 'WRITE_EXPIRED' || reason === 'WRITE_ANSWER_UNKNOWN') return 'unavailable';
  if (status === 'ABORTED' && DECIDED.has(reason)) return 'aborted';
  if (reason === '' && BROKEN_STREAM.test(message)) return 'unavailable';
  // Report an oversized message as an invalid argument, so that the call is not retried. grpc-js enforces the size
  // limit, and another coordinator would reject the message too.
  if (reason === 'MESSAGE_TOO_LARGE') return 'invalidArgument';
  return CODES[status] ?? 'internal';
}

/** Whether a queue's `maxUnfinished` refused the request. */
export function isOverQueueCap({ facts }: SynodClientError): boolean {
  return facts.reason === 'QUEUE_CAP_REACHED' || facts.reason === 'QUEUE_CAP_TOO_SMALL';
}

/** Whether the library retries the call, either later or on another coordinator. */
export function isRetryable(fault: SynodClientError): boolean {
  // A queue can stay at its cap for hours, and a mailbox can stay full, so the caller decides whether to wait.
  if (isOverQueueCap(fault) || fault.facts.reason === 'MAILBOX_FULL') return false;
  if (fault.code === 'resourceExhausted') return fault.facts.retryAfterMs !== undefined;
  return fault.code === 'unavailable' || fault.code === 'deadlineExceeded';
}

/** Whether the error comes from the connection, rather than from a coordinator's response. */
export function isUnreachable(fault: SynodClientError): boolean {
  return ['', 'UNREACHABLE', 'CONNECT_TIMEOUT', 'DEADLINE_EXCEEDED', 'STREAM_CLOSED'].includes(fault.facts.reason);
}

/** Whether a try ran out of time, with or without a connection. */
export function isTimeout({ code, facts }: SynodClientError): boolean {
  return code === 'deadlineExceeded' || facts.reason === 'CONNECT_TIMEOUT';
}

/** Matches the grpc-js error messages for a call that never got a connection. */
const NEVER_SENT = /No connection established|Name resolution failed|Waiting for/;

/** The reasons of an unavailable call that has certainly had no effect. */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set([
  'NO_LEADER',
  'SHUTTING_DOWN',
  'DISK_FULL',
  'CHECKPOINT_FAILING',
  'CATCHING_UP',
  'RECALL_UNANSWERED',
  'CONNECT_TIMEOUT',
  'SIGNING_IN',
  'WRITE_EXPIRED',
  'FEATURE_LEVEL_TOO_LOW',
]);

/** Whether the request may have taken effect on the cluster, even though the call ended with this error. */
export function mayHaveTakenEffect({ code, facts, message }: SynodClientError): boolean {
  if (facts.mayHaveTakenEffect || facts.idempotencyKey !== undefined) return true;
  if (code !== 'unavailable' && code !== 'deadlineExceeded') return false;
  return !WITHOUT_EFFECT.has(facts.reason) && !NEVER_SENT.test(message);
}
