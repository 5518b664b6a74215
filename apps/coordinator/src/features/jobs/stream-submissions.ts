import type { WriteTry } from '@synod/jobs';
import { messageFields, messageIn } from '@synod/wire';
import type { WireSubmission, WireSubmitStreamRequest } from '@synod/wire';
import type { OpenedMessage } from '../../api/grpc/answer-each.js';
import { decodeMessage } from '../../api/large-messages/decode-message.js';
import { decodingRoom, MIN_COUNTED_BYTES } from '../../api/large-messages/decoding-room.js';
import { codecOf } from '../../api/large-messages/message-parts.js';
import { REQUEST_LIMITS, scanRequest } from '../../api/large-messages/scan-request.js';
import { runInSlices } from '../../kernel/slices.js';
import type { SlicedWork } from '../../kernel/slices.js';

export interface StreamedSubmission extends WireSubmission {
  /** Set if the submission's message is too large to decode. The specs are then left out. */
  readonly refusal?: Error;
  /** When the client stops waiting for the answer, in Unix milliseconds. Set if its message has a timeout. */
  readonly deadlineMs?: number | undefined;
  /** Set if its message has a stamp. */
  readonly write?: WriteTry | undefined;
}

/** The number of the field `SubmitStreamRequest.submissions`. */
const SUBMISSIONS_FIELD = 1;
/** The first bytes of the fields `timeout_ms`, `stamp` and `try_number`, which have the numbers 2 to 4. */
const SETTING_TAGS: ReadonlySet<number | undefined> = new Set([16, 26, 32]);
/** The first byte of the field `Submission.request_id`, which is a varint with the number 1. */
const REQUEST_ID_TAG = 8;
/** The tag and the longest varint. */
const MAX_REQUEST_ID_BYTES = 11;
/** The most submissions that are refused one by one. A message with more of them ends its stream. */
const MAX_REFUSED_SUBMISSIONS = 10_000;
/** About how many fields can be skipped in the time that it takes to decode a job. */
const FIELDS_PER_UNIT = 32;

/**
 * Scans a message of a SubmitStream call, and asks for the room to decode it. If it is too large, each of its submissions
 * is refused, and the stream stays open: a client combines the jobs of several callers, and sends them apart after a
 * refusal.
 */
export function scanMessage(
  message: Uint8Array,
  signal: AbortSignal,
  limits = REQUEST_LIMITS,
): OpenedMessage<StreamedSubmission> {
  let bytes: number;
  try {
    bytes = scanRequest('SubmitStreamRequest', message, limits);
  } catch (refusal) {
    return { requests: () => runInSlices(refuseEach(message, refusal as Error)) };
  }
  return {
    room: bytes < MIN_COUNTED_BYTES ? undefined : decodingRoom.enter(bytes, signal),
    requests: () => runInSlices(decodeSubmissions(message)),
  };
}

function* decodeSubmissions(message: Uint8Array): SlicedWork<readonly StreamedSubmission[]> {
  const request = yield* decodeMessage('SubmitStreamRequest', message);
  const { submissions, timeoutMs, stamp, tryNumber } = request as unknown as WireSubmitStreamRequest;
  const settings = {
    deadlineMs: timeoutMs === 0 ? undefined : Date.now() + timeoutMs,
    write:
      Number(stamp) === 0 ? undefined : { stamp: Number(stamp), tryNumber: tryNumber === 0 ? undefined : tryNumber },
  };
  return submissions.map((submission) => Object.assign(submission, settings));
}

function* refuseEach(message: Uint8Array, refusal: Error): SlicedWork<StreamedSubmission[]> {
  const empty = codecOf('Submission').deserialize(Buffer.alloc(0)) as unknown as WireSubmission;
  const refused: StreamedSubmission[] = [];
  for (const field of messageFields(message)) {
    yield 1 / FIELDS_PER_UNIT;
    if (SETTING_TAGS.has(field[0])) continue;
    const submission = messageIn(field, SUBMISSIONS_FIELD);
    const requestId = submission && (yield* requestIdIn(submission));
    if (requestId === undefined || refused.length === MAX_REFUSED_SUBMISSIONS) throw refusal;
    refused.push({ ...empty, requestId, refusal });
  }
  return refused;
}

/** Decodes only the id of an encoded submission. Returns undefined if it has none, or is malformed. */
function* requestIdIn(submission: Uint8Array): SlicedWork<WireSubmission['requestId'] | undefined> {
  for (const field of messageFields(submission)) {
    yield 1 / FIELDS_PER_UNIT;
    if (field[0] !== REQUEST_ID_TAG || field.length > MAX_REQUEST_ID_BYTES) continue;
    return ((yield* decodeMessage('Submission', field)) as unknown as WireSubmission).requestId;
  }
  return undefined;
}
