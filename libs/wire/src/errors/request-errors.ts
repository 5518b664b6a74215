import type { ErrorDeclarations } from './declaration.js';

/** Errors that any request can get, and those of writes and watches. */
export const REQUEST_ERRORS = {
  INVALID_REQUEST: {
    status: 'INVALID_ARGUMENT',
    retry: 'no',
    meaning:
      'A field of the request is missing, unknown or invalid. The violations name the fields. A violation has the reason `JOBS_TOO_LARGE` if the jobs take [too many bytes](limits.md#submissions).',
    action:
      'Correct those fields. After `JOBS_TOO_LARGE`, send fewer jobs at once, or upload their payloads as values.',
  },
  INTEGER_OUT_OF_RANGE: {
    status: 'INVALID_ARGUMENT',
    retry: 'no',
    meaning: 'A number in the request is not an integer, is beyond 2^53 - 1, or is negative where it must not be.',
    action: 'Correct the field that the violation names.',
  },
  REQUEST_TOO_LARGE: {
    status: 'INVALID_ARGUMENT',
    http: { status: 413, title: 'Too large' },
    retry: 'no',
    meaning: 'The request is larger than its [limit](limits.md).',
    action: 'Send less at once, and keep large data in a store.',
  },
  MESSAGE_TOO_LARGE: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'no',
    meaning: 'A request or its response is too large for one gRPC message.',
    action: 'Send less at once. For a list, set `pageSize` and follow `nextPageToken`.',
  },
  REVISION_MISMATCH: {
    status: 'ABORTED',
    retry: 'no',
    meaning:
      'The request names a revision, as in `ifRevision`, and the job, schedule or other object has been changed since then. Nothing was changed.',
    action: 'Read it again. If you still want your change, send it with the new revision.',
  },
  IDEMPOTENCY_KEY_REUSED: {
    status: 'ALREADY_EXISTS',
    retry: 'no',
    meaning: 'The idempotency key was already used for a different request.',
    action: 'Choose a new key for a new request. To repeat a request, send it unchanged.',
  },
  WRITE_ID_REUSED: {
    status: 'ALREADY_EXISTS',
    retry: 'no',
    meaning: 'The [write id](writes.md#your-own-client) was already used for a different request.',
    action: 'Choose a new id for each new write.',
  },
  WRITE_SUPERSEDED: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'Another try of the same write has overtaken this one.',
    action: 'Repeat the write with a higher try number, to get its answer.',
  },
  WRITE_EXPIRED: {
    status: 'OUT_OF_RANGE',
    retry: 'no',
    meaning:
      "The write's stamp is too old, or is from another cluster. This try has had no effect, but an earlier one may have had one.",
    action: 'Check whether an earlier try took effect. If none did, send the write with a new id and a new stamp.',
  },
  WRITE_ANSWER_UNKNOWN: {
    status: 'OUT_OF_RANGE',
    retry: 'no',
    meaning: 'An earlier try of this write has taken effect, wholly or in part, and its answer is not kept.',
    action: 'Check the state before you send the write again with a new id.',
  },
  OUTCOME_UNKNOWN: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning:
      'No majority of the coordinators has confirmed the write in time. It [may have taken effect](writes.md#an-unknown-outcome).',
    action: 'Repeat it unchanged, with the same idempotency key or write id.',
  },
  SESSION_EVICTED: {
    status: 'ABORTED',
    retry: 'yes',
    meaning:
      "The cluster has forgotten which of this coordinator's recent writes it has applied, so it is unknown whether the write took effect.",
    action: 'Check the state, or repeat the write with the same idempotency key or write id.',
  },
  DEADLINE_EXCEEDED: {
    status: 'DEADLINE_EXCEEDED',
    retry: 'yes',
    meaning: "The call's deadline passed before its answer came. A write may have taken effect.",
    action: 'Repeat it unchanged, on another coordinator or with a longer deadline.',
  },
  CANCELLED: {
    status: 'CANCELLED',
    retry: 'yes',
    meaning: 'The caller ended the call before it was complete.',
    action: 'Make the call again if you still need it.',
  },
  CURSOR_INVALID: {
    status: 'INVALID_ARGUMENT',
    retry: 'no',
    meaning: 'The cursor is not one that a watch for events has returned.',
    action: "Pass an event's cursor unchanged, or start without one.",
  },
  TOO_MANY_TO_SORT: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'No index has the order of this sorted list, and too many jobs have to be read to sort them.',
    action: 'Name a queue, or select fewer jobs.',
  },
  CURSOR_OUTDATED: {
    status: 'OUT_OF_RANGE',
    retry: 'no',
    meaning: 'The events after this cursor are no longer kept.',
    action:
      "Continue from `oldestCursor` in the error's metadata, and read the current state to learn what you missed.",
  },
  TOO_MANY_WATCHES: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'yes',
    meaning: 'This coordinator or registry serves as many watches as it can.',
    action: 'Ask another one, or wait.',
  },
  CLIENT_TOO_OLD: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning:
      "The client doesn't know a field that its edit would remove, or can't read a payload or result that is in the value store.",
    action: 'Upgrade the client. Your own gRPC client can [name the fields that it knows](protocol.md#clients).',
  },
  WORKER_TOO_OLD: {
    // The workers that get this error would retry after FAILED_PRECONDITION forever, and print nothing.
    status: 'INVALID_ARGUMENT',
    retry: 'no',
    meaning: 'The worker or agent is from a release that would misread the jobs of this cluster.',
    action: 'Upgrade it to 0.8 or later.',
  },
  FEATURE_LEVEL_TOO_LOW: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'The request needs a newer version than some coordinator runs. Nothing was changed.',
    action:
      "[Upgrade](../operating/upgrade.md) all coordinators. The cluster's feature level rises by itself afterwards.",
  },
  INTERNAL: {
    status: 'INTERNAL',
    retry: 'no',
    meaning: "The server failed unexpectedly. It has logged the cause under the `errorId` in the error's metadata.",
    action:
      "Look up that id in the server's log, and report the bug. Check whether a write took effect before you repeat it.",
  },
} as const satisfies ErrorDeclarations;
