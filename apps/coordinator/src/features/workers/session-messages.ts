import { splitBySize } from '@synod/base';
import { assignmentToWire } from '@synod/contracts';
import type { AssignedAttempt, JournalSupport } from '@synod/contracts';
import type { ActiveAttempt, AttemptReport, JobId, JobSpec, JobsView } from '@synod/jobs';
import { messageBytes, REPLY_ITEM_MAX_BYTES, RESULT_MAX_BYTES } from '@synod/wire';
import type { WireAssignmentInput, WireSessionResponseInput } from '@synod/wire';
import { withCheckTimeout } from './check-timeout.js';
import { journalForOlderWorker } from './older-workers.js';
import type { Annotate } from './watched-queue.js';

/** The target size of a message with assignments: a quarter of the transport's limit. */
const ASSIGNMENTS_BYTES = 2 * 1024 * 1024;
/** The tag and the length before each assignment in a message. */
const ASSIGNMENT_FRAME_BYTES = 5;
/** The most bytes of attempt reports that go into one log command: half of a log entry's size limit. */
const MAX_REPORT_BYTES = 2 * 1024 * 1024;
/** The most attempt reports in one log command: half of the gateway's `maxReportsInFlight`. */
const MAX_REPORTS_PER_COMMAND = 1_000;
/**
 * Reports are split into commands that each decode about this many bytes of calling jobs: a quarter of the gateway's
 * `maxDecodedBytesInFlight`.
 */
export const MAX_DECODED_BYTES = 1024 * 1024;
/** The estimated size in the log of an attempt report's fixed parts: its field names, ids and numbers. */
const REPORT_FRAME_BYTES = 400;
/** The estimated size in the log of a handler's advice on a retry, with its default policy. */
const RETRY_ADVICE_BYTES = 300;
/** The estimated size in the log of a reference to a stored value, or of an output without its path. */
const REFERENCE_BYTES = 160;
/** The most bytes that one UTF-16 code unit takes when it is escaped in JSON. */
const ESCAPED_BYTES = 6;

/** Returns a spec with the values of its named secrets, or the same spec if it has none. Throws if one is unavailable. */
export type WithSecretValues = (spec: JobSpec) => JobSpec;

/** How a worker's session supports journals. */
export interface SessionJournals extends Omit<JournalSupport, 'scope' | 'mayHaveUnrecordedStep'> {
  /** Starts the scope of the steps' keys, so that the keys of two clusters differ even if their jobs have the same ids. */
  readonly scopePrefix: string;
}

/** What a worker with the feature `values` needs to know. */
export interface SessionValues {
  readonly readsStoredMessages: boolean;
  readonly hasStore: boolean;
  /** True if the worker also has the feature `resultCopies`. */
  readonly copiesResults: boolean;
  readonly view: Pick<JobsView, 'inlineResultShare'>;
}

/**
 * Packs assignments into messages, keeping their order. Each message is built only when it is asked for. An assignment
 * that can't be converted is passed to `leftOut`, so that it doesn't hold up the others.
 *
 * `journals` and `values` are given if the worker has those features.
 */
export function* assignmentMessages(
  attempts: Iterable<ActiveAttempt>,
  view: Pick<JobsView, 'partInput' | 'journalScope' | 'mayHaveUnrecordedStep'>,
  leftOut: (jobId: JobId, error: unknown) => void,
  withSecretValues: WithSecretValues = (spec) => spec,
  journals?: SessionJournals,
  values?: SessionValues,
  annotate?: Annotate,
): Generator<WireSessionResponseInput, void, undefined> {
  const offerValues = values?.hasStore ? valuesOffer(values) : undefined;
  let assignments: WireAssignmentInput[] = [];
  let bytes = 0;
  let before: AssignedAttempt | undefined;
  let storedSpecBefore: JobSpec | undefined;
  for (const active of attempts) {
    let attempt: AssignedAttempt;
    let wire: WireAssignmentInput;
    let support: JournalSupport | undefined;
    try {
      // The tasks of an array must keep sharing one spec, so that a message holds it only once.
      const spec =
        before !== undefined && active.spec === storedSpecBefore
          ? before.spec
          : withCheckTimeout(withSecretValues(active.spec));
      attempt = withInput(spec === active.spec ? active : { ...active, spec }, view);
      if (!values?.readsStoredMessages && attempt.journal !== undefined) {
        attempt = { ...attempt, journal: journalForOlderWorker(attempt.journal, values !== undefined) };
      }
      if (journals !== undefined && spec.task.kind === 'handler') {
        const { scopePrefix, version, nowMs } = journals;
        const scope = `${scopePrefix}/${view.journalScope(active)}`;
        const mayHaveUnrecordedStep = version >= 3 && view.mayHaveUnrecordedStep(active);
        support = { scope, version, nowMs, mayHaveUnrecordedStep };
      }
      wire = assignmentToWire(attempt, before, support);
      offerValues?.(wire, active);
      annotate?.(wire, active);
      bytes += sizeOf(wire);
    } catch (error) {
      leftOut(active.jobId, error);
      continue;
    }
    // A task that shares its spec and input with the one before it would have to repeat both in a new message. So it
    // stays in this message for as long as the transport allows.
    const maxBytes = wire.spec === null ? REPLY_ITEM_MAX_BYTES : ASSIGNMENTS_BYTES;
    if (assignments.length > 0 && bytes > maxBytes) {
      yield { assignments: { assignments } };
      assignments = [];
      if (wire.spec === null) wire = assignmentToWire(attempt, undefined, support);
      offerValues?.(wire, active);
      annotate?.(wire, active);
      bytes = sizeOf(wire);
    }
    assignments.push(wire);
    before = attempt;
    storedSpecBefore = active.spec;
  }
  if (assignments.length > 0) yield { assignments: { assignments } };
}

/** Returns a function that lets an assignment's worker store values. It looks at each caller's journal only once. */
function valuesOffer({
  view,
  copiesResults,
}: SessionValues): (wire: WireAssignmentInput, active: ActiveAttempt) => void {
  let last: { readonly callerId: JobId; readonly shareBytes: number | undefined } | undefined;
  return (wire, { part, calledBy }) => {
    wire.values = true;
    if (part !== undefined && copiesResults) wire.inlineResultMaxBytes = view.inlineResultShare(part);
    if (calledBy === undefined) return;
    if (last?.callerId !== calledBy.jobId)
      last = { callerId: calledBy.jobId, shareBytes: view.inlineResultShare(calledBy) };
    const { shareBytes } = last;
    if (shareBytes !== undefined && shareBytes < RESULT_MAX_BYTES) wire.inlineResultMaxBytes = shareBytes;
  };
}

function withInput(active: ActiveAttempt, view: Pick<JobsView, 'partInput'>): AssignedAttempt {
  const { jobId, attempt, fencingToken, spec, part, gpus, prefetched, failedAttempts, journal, cleansUp } = active;
  if (part === undefined) return active;
  const input = view.partInput(part);
  return { jobId, attempt, fencingToken, spec, gpus, prefetched, failedAttempts, journal, cleansUp, input };
}

function sizeOf(assignment: WireAssignmentInput): number {
  return ASSIGNMENT_FRAME_BYTES + messageBytes('Assignment', assignment);
}

/** Splits reports into chunks that each fit one command, keeping their order. */
export function reportChunks(reports: readonly AttemptReport[]): (readonly AttemptReport[])[] {
  const batches = [...splitBySize(reports, MAX_REPORTS_PER_COMMAND, () => 1)];
  return batches.flatMap((batch) => [...splitBySize(batch, MAX_REPORT_BYTES, reportBytesBound)]);
}

function reportBytesBound({ end, retryAdvice, restartPayload = '', restartPayloadRef }: AttemptReport): number {
  if (end === undefined) return REPORT_FRAME_BYTES;
  const base64 = end.result.length + end.stdoutTail.length + end.stderrTail.length + restartPayload.length;
  const text = end.message.length + end.signal.length + (end.errorType?.length ?? 0) + (end.suspendedOn?.length ?? 0);
  const advice = retryAdvice === undefined ? 0 : RETRY_ADVICE_BYTES;
  let references = (end.resultRef ?? restartPayloadRef) === undefined ? 0 : REFERENCE_BYTES;
  for (const { path } of end.outputs ?? []) references += REFERENCE_BYTES + ESCAPED_BYTES * path.length;
  return REPORT_FRAME_BYTES + advice + base64 + references + ESCAPED_BYTES * (text + (end.progressValue?.length ?? 0));
}
