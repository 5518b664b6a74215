import { addedFieldsIn, services } from '@synod/wire';
import type { WireJobSpecInput, WireSubmission, WireSubmitJobRequestInput } from '@synod/wire';

/** A larger job gains little from sharing a message, and would delay the other jobs. */
const MAX_SHARED_BYTES = 64 * 1024;

export interface SingleJobRequest {
  readonly spec: WireJobSpecInput;
  readonly idempotencyKey: string;
  readonly idempotencyKeyLifetimeMs: number;
  readonly submitter: string;
  readonly file: string;
}

/** The submission of one job, encoded as a SubmitStreamRequest. Several of these in a row are one valid message. */
export interface EncodedSubmission {
  readonly requestId: number;
  readonly idempotencyKey: string;
  /** How long the coordinator waits for the job to finish, after its answer. With 0, it sends no JobEnd. */
  readonly waitMs: number;
  readonly bytes: Buffer;
}

/** Encodes a job for a stream. Returns undefined if the job needs a call of its own. */
export function encodeSubmission(
  request: SingleJobRequest,
  requestId: number,
  waitMs: number,
): EncodedSubmission | undefined {
  const { spec, idempotencyKey, idempotencyKeyLifetimeMs, submitter, file } = request;
  try {
    // The coordinator refuses the job unless it knows all of these fields (ADR 0025).
    const usedFields = addedFieldsIn('SubmitJobRequest', request);
    const submissions = [
      { requestId, specs: [spec], idempotencyKey, idempotencyKeyLifetimeMs, submitter, file, usedFields, waitMs },
    ];
    const bytes = services.JobService.service.SubmitStream.requestSerialize({ submissions });
    if (bytes.length > MAX_SHARED_BYTES) return undefined;
    return { requestId, idempotencyKey, waitMs, bytes };
  } catch {
    // The job's own call fails in the same way, and reports the error.
    return undefined;
  }
}

/** Returns the request of a SubmitJob call for the job as it was when it was encoded. */
export function decodeSubmission({ bytes }: EncodedSubmission): WireSubmitJobRequestInput {
  const { submissions } = services.JobService.service.SubmitStream.requestDeserialize(bytes);
  const { specs, idempotencyKey, idempotencyKeyLifetimeMs, submitter, file } = submissions[0] as WireSubmission;
  return { spec: specs[0] ?? null, idempotencyKey, idempotencyKeyLifetimeMs, submitter, file };
}

export interface TimedSubmission {
  readonly submission: EncodedSubmission;
  /** When the caller stops waiting for the answer, on the monotonic clock. */
  readonly timeoutAtMs: number;
  /** The stamp of this first try. Undefined if the cluster gives no stamps. */
  readonly stamp?: string | undefined;
}

interface Message extends Omit<TimedSubmission, 'submission'> {
  readonly parts: Buffer[];
  sizeBytes: number;
}

/** A message has at most this many submissions, so that a coordinator never reads too many at once. */
const FULL_MESSAGE_SUBMISSIONS = 256;
/** A message takes no more submissions once it has this size, which is well below the 8 MiB limit. */
const FULL_MESSAGE_BYTES = 1024 * 1024;
/** A message has one timeout. A coordinator answers 100 ms before it ends, so its callers' timeouts may differ by less. */
const TIMEOUT_SLACK_MS = 50;

/** Packs submissions into messages, in their order. */
export function packSubmissions(submissions: Iterable<TimedSubmission>, nowMs: number): Buffer[] {
  const messages: Message[] = [];
  for (const { submission, timeoutAtMs, stamp } of submissions) {
    const last = messages.at(-1);
    const isFull = !last || last.parts.length >= FULL_MESSAGE_SUBMISSIONS || last.sizeBytes >= FULL_MESSAGE_BYTES;
    if (isFull || stamp !== last.stamp || Math.abs(timeoutAtMs - last.timeoutAtMs) > TIMEOUT_SLACK_MS) {
      messages.push({ timeoutAtMs, stamp, parts: [submission.bytes], sizeBytes: submission.bytes.length });
    } else {
      last.parts.push(submission.bytes);
      last.sizeBytes += submission.bytes.length;
    }
  }
  return messages.map(({ timeoutAtMs, stamp, parts }) => {
    const timeoutMs = Math.max(1, Math.round(timeoutAtMs - nowMs));
    const settings = stamp === undefined ? { timeoutMs } : { timeoutMs, stamp, tryNumber: 1 };
    return Buffer.concat([...parts, services.JobService.service.SubmitStream.requestSerialize(settings)]);
  });
}
