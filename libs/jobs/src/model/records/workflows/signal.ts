import { added, count, flag, only, optional, text } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { since } from '../../../record-declarations/since.js';

// Everything in this file is available since feature level 10, unless it declares a later level.

export const waitTask = record({
  kind: only('wait'),
  /** The question to show to the person who gives the signal. May be empty. */
  prompt: text,
  /** How long the step waits before it fails, counted from its turn. 0 means no limit. */
  timeoutMs: count,
  /** The schedule whose run the step waits for. A signal then only overrides the wait. */
  schedule: added(since(13, text)),
  /** How many days the awaited run is before the step's own. Absent means 0. */
  daysBefore: added(since(13, count)),
  /** If set, the step waits for all days from `daysBefore` through this greater number of days before its own. */
  throughDaysBefore: added(since(14, count), 'throughDaysBefore'),
});
/** The task of a workflow step that runs nothing, and waits for a signal or for the run of a schedule. */
export type WaitTask = ValueOf<typeof waitTask>;

const signalContent = {
  rejected: flag,
  /** The step's result, as JSON text. May be empty. */
  data: text,
  /** The sender's comment. May be empty. */
  reason: text,
  /** Who gave the signal, as reported by the client. */
  sender: text,
};

export const signalRecord = record({
  ...signalContent,
  /** The name of the authenticated caller. Empty if the caller was not authenticated. */
  principal: text,
  atMs: count,
  /** For a handler's signal, the `key` of its command, if the user chose the idempotency key. */
  key: added(since(15, text), 'key'),
});
/** The signal that a `wait` step or a handler was given. */
export type Signal = ValueOf<typeof signalRecord>;

export const signalJobCommand = record({
  type: only('signalJob'),
  /** The id of the workflow. */
  jobId: text,
  /** The index of the step. */
  part: count,
  /** If set, the signal is meant only for this job of the step, and not for the job of a later retry. */
  stepJobId: optional(text),
  /** Identifies the request, so that a repetition is recognized even after a retry of the workflow. */
  key: optional(text),
  ...signalContent,
});
/** Gives a `wait` step its signal, or keeps the signal until the step's turn. */
export type SignalJob = ValueOf<typeof signalJobCommand>;

export const signalHandlerCommand = record({
  type: only('signalHandler'),
  jobId: text,
  /** If set, the signal is for the step or task with this index, and `jobId` is its workflow or array. */
  part: optional(count),
  /** The name that the handler gives to `waitForSignal`. */
  name: text,
  /** Identifies the request, so that a repetition is recognized even after a retry of the job. */
  key: optional(text),
  ...signalContent,
  /** Set if the user chose the idempotency key, which a library otherwise generates for each call. */
  hasUserKey: added(since(15, only(true)), 'hasUserKey'),
});
/** Gives a job's handler a signal, or keeps the signal until the handler waits for it. Available since level 13. */
export type SignalHandler = ValueOf<typeof signalHandlerCommand>;

/** Whether two signals have the same effect, whoever gave them. */
export function isSameSignal(
  left: Pick<Signal, 'rejected' | 'data'>,
  right: Pick<Signal, 'rejected' | 'data'>,
): boolean {
  return left.rejected === right.rejected && left.data === right.data;
}

/** Says what a signal decided and who gave it, such as `rejected by anna: wrong region`. */
export function signalText({ rejected, principal, sender, reason }: Signal): string {
  const name = principal || sender;
  return `${rejected ? 'rejected' : 'approved'}${name === '' ? '' : ` by ${name}`}${reason === '' ? '' : `: ${reason}`}`;
}
