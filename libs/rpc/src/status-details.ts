import { Metadata } from '@grpc/grpc-js';
import type { ServiceError, StatusObject } from '@grpc/grpc-js';
import { statusMessages, statusName, statusNumber } from '@synod/wire';
import type { FieldViolation, StatusDescription } from '@synod/wire';
import { MAX_ERROR_TRAILERS_BYTES, MAX_MESSAGE_BYTES } from './limits.js';
import { RpcError, rpcError } from './rpc-error.js';

const DETAILS_KEY = 'grpc-status-details-bin';
const DOMAIN = 'synod';
const TYPE_PREFIX = 'type.googleapis.com/google.rpc.';
/**
 * The size limit of an error's message text, which must fit in the gRPC trailers twice. One copy is in the error
 * details. The other is in the `grpc-message` header, where percent-encoding can triple its size.
 */
const MAX_MESSAGE_TEXT_BYTES = 1_000;

/** A google.rpc.Status, as embedded in a message or encoded in a trailer. */
export interface EncodedStatus {
  readonly code: number;
  readonly message: string;
  readonly details: { type_url: string; value: Buffer }[];
}

/**
 * Encodes an error description as a google.rpc.Status, with details of the types ErrorInfo, BadRequest and RetryInfo.
 * The size of gRPC trailers is limited, so metadata entries and field violations that don't fit are left out.
 */
export function encodeStatus(description: StatusDescription): EncodedStatus {
  const messages = statusMessages();
  const { status, reason, violations, retryAfterMs } = description;
  const message = shortened(description.message);
  const details: EncodedStatus['details'] = [];
  let room = roomBeside(message);
  const add = (name: string, value: Buffer) => {
    room -= value.length + DETAIL_BYTES;
    details.push({ type_url: TYPE_PREFIX + name, value });
  };
  if (reason !== '') {
    const metadata = Object.fromEntries(fitting(Object.entries(description.metadata), room - reason.length));
    add('ErrorInfo', messages.ErrorInfo.serialize({ reason, domain: DOMAIN, metadata }));
  }
  if (retryAfterMs !== undefined) {
    const retryDelay = {
      seconds: Math.floor(retryAfterMs / 1_000),
      nanos: Math.floor(retryAfterMs % 1_000) * 1_000_000,
    };
    add('RetryInfo', messages.RetryInfo.serialize({ retryDelay }));
  }
  const texts = violations.map((it) => [it.field, it.description + (it.reason ?? '')] as const);
  const fieldViolations = violations.slice(0, fitting(texts, room).length);
  if (fieldViolations.length > 0) add('BadRequest', messages.BadRequest.serialize({ fieldViolations }));
  return { code: statusNumber(status), message, details };
}

/**
 * The encoding overhead, in bytes, of one entry in the `details` of a google.rpc.Status. It covers the entry's type URL
 * and length prefixes.
 */
const DETAIL_BYTES = 64;
/** The bytes that protobuf adds when it encodes one pair of strings, such as a metadata key and its value. */
const PAIR_BYTES = 16;

/**
 * Returns how many bytes of error details fit in the gRPC trailers beside this error message. The result accounts for
 * the details being sent as base64.
 */
function roomBeside(message: string): number {
  const header = encodeURI(message).length;
  return ((MAX_ERROR_TRAILERS_BYTES - header) * 3) / 4 - Buffer.byteLength(message);
}

function fitting(pairs: readonly (readonly [string, string])[], roomBytes: number): (readonly [string, string])[] {
  let left = roomBytes - DETAIL_BYTES;
  const end = pairs.findIndex(([first, second]) => {
    left -= Buffer.byteLength(first) + Buffer.byteLength(second) + PAIR_BYTES;
    return left < 0;
  });
  return end < 0 ? [...pairs] : pairs.slice(0, end);
}

function shortened(message: string): string {
  // grpc-js can't send a string with an unpaired UTF-16 surrogate.
  const bytes = Buffer.from(message);
  if (bytes.length <= MAX_MESSAGE_TEXT_BYTES) return message.toWellFormed();
  return `${bytes.toString('utf8', 0, MAX_MESSAGE_TEXT_BYTES - 3).replace(/\uFFFD+$/, '')}…`;
}

/** Decodes a google.rpc.Status, such as the status in a SubmissionAnswer or ForwardResponse, into an error. */
export function decodeStatus(status: {
  readonly code: number;
  readonly message: string;
  readonly details: readonly { readonly type_url: string; readonly value: Uint8Array }[];
}): RpcError {
  const messages = statusMessages();
  let reason = '';
  let metadata: Readonly<Record<string, string>> = {};
  let violations: readonly FieldViolation[] = [];
  let retryAfterMs: number | undefined;
  for (const { type_url, value } of status.details) {
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    if (type_url === `${TYPE_PREFIX}ErrorInfo`) {
      ({ reason, metadata } = messages.ErrorInfo.deserialize(bytes));
    } else if (type_url === `${TYPE_PREFIX}BadRequest`) {
      violations = messages.BadRequest.deserialize(bytes).fieldViolations.map((it) => ({
        field: it.field,
        description: it.description,
        ...(it.reason !== '' && { reason: it.reason }),
      }));
    } else if (type_url === `${TYPE_PREFIX}RetryInfo`) {
      const delay = messages.RetryInfo.deserialize(bytes).retryDelay;
      if (delay !== null) retryAfterMs = Number(delay.seconds) * 1_000 + Math.ceil(delay.nanos / 1_000_000);
    }
  }
  return new RpcError({
    status: statusName(status.code),
    reason,
    message: status.message,
    metadata,
    violations,
    retryAfterMs,
  });
}

/** What a grpc-js server sends at the end of a failed call. */
export function toGrpcStatus(description: StatusDescription): Pick<StatusObject, 'code' | 'details' | 'metadata'> {
  const encoded = encodeStatus(description);
  const metadata = new Metadata();
  metadata.set(DETAILS_KEY, statusMessages().Status.serialize(encoded));
  return { code: encoded.code, details: encoded.message, metadata };
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && typeof (error as Partial<ServiceError>).code === 'number' && 'details' in error;
}

/** Converts any error of a grpc-js client to an {@link RpcError}. A non-gRPC error becomes UNKNOWN. */
export function toRpcError(error: unknown): RpcError {
  if (error instanceof RpcError) return error;
  if (!isServiceError(error)) {
    const message = error instanceof Error ? error.message : String(error);
    return rpcError('UNKNOWN', '', message, { cause: error });
  }
  const encoded = error.metadata?.get(DETAILS_KEY)[0];
  if (Buffer.isBuffer(encoded)) {
    try {
      return decodeStatus(statusMessages().Status.deserialize(encoded));
    } catch {
      // The details are unreadable, perhaps from a server that isn't Synod. Use the plain status.
    }
  }
  return fromBare(error);
}

const TOO_LARGE = /message (?:larger than max|with a size larger than|that decompresses to a size larger)/i;

/** Adds a reason and advice to the errors that grpc-js produces itself, which have no details. */
function fromBare(error: ServiceError): RpcError {
  const extras = { cause: error };
  const status = statusName(error.code);
  if (status === 'RESOURCE_EXHAUSTED' && TOO_LARGE.test(error.details)) {
    const limit = `${Math.floor(MAX_MESSAGE_BYTES / (1024 * 1024))} MiB`;
    return rpcError(
      status,
      'MESSAGE_TOO_LARGE',
      `A message is larger than ${limit}; send less at a time. (${error.details})`,
      extras,
    );
  }
  if (status === 'DEADLINE_EXCEEDED') {
    return rpcError(
      status,
      'DEADLINE_EXCEEDED',
      `No answer came in time: the outcome is unknown. (${error.details})`,
      extras,
    );
  }
  if (status === 'UNAVAILABLE') return rpcError(status, 'UNREACHABLE', error.details, extras);
  return rpcError(status, '', error.details, extras);
}
