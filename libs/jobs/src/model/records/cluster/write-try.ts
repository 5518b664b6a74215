import { added, count, only, optional, orUndefined, text } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

export const execution = record({
  /** Chosen by the coordinator that handles the try, and unique in the cluster. */
  executionId: text,
  /** A hash of the request, keyed with the write's id, which is stored nowhere. */
  requestHash: text,
  /** The part of the answer that can't be derived from the command's reply. Only coordinators read it. */
  answer: optional(text),
  /** Set if a repeat can't be given the answer, as for a write of several commands. */
  lacksAnswer: optional(only(true)),
  /** A hash of the random key that the coordinator has generated for the write, such as a webhook's. */
  generatedKeyHash: optional(text),
  /** Set if a later try may take over from this execution, as for a bulk action. Needs feature level 19. */
  isResumable: added(only(true)),
});
/** One coordinator's handling of one try of a write. */
export type Execution = ValueOf<typeof execution>;

export const writeTry = record({
  /** A slot that had been applied before the write's first try was sent. */
  stamp: count,
  /** Counts from 1. Undefined if the caller doesn't count its tries. */
  tryNumber: orUndefined(count),
  /** A hash of the method and of the id that the caller chose. A submission has its idempotency key instead. */
  idHash: optional(text),
  /** Set if only one execution may have an effect. Without it, a later try continues the work of an earlier one. */
  execution: optional(execution),
  /** In a resumable execution, the selected job that this command acts on. */
  selectedJobId: added(text),
});
/** Says which try of which write a command belongs to (ADR 0103). */
export type WriteTry = ValueOf<typeof writeTry>;

export const submissionKey = record({
  idempotencyKey: text,
  idempotencyKeyLifetimeMs: orUndefined(count),
  queue: text,
});
/** The idempotency key of a submission, and the queue that the key counts for. */
export type SubmissionKey = ValueOf<typeof submissionKey>;

/** Whether another try of the same write may have been sent before this one. */
export function mayBeRetry({ tryNumber }: Pick<WriteTry, 'tryNumber'>): boolean {
  return tryNumber !== 1;
}
