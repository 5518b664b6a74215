// A restart ends a round of a job, and puts the next round's payload into the job's spec.
import type { JobSpec } from './job.js';
import { withValuesNeeded } from '../journals/journal-needs.js';
import type { HandlerPayload, Journal } from '../journals/journal.js';

interface JobWithJournal {
  readonly spec: JobSpec;
  readonly journal?: Journal | undefined;
}

/**
 * Returns the job's spec with the payload that was submitted. A job that first restarted below feature level 15 has only
 * its current payload. A stored payload may have expired if the job has been in the history.
 */
export function submittedSpec(job: JobWithJournal): JobSpec {
  const submitted = job.journal?.submitted;
  return submitted === undefined ? job.spec : withHandlerPayload(job.spec, submitted);
}

/** Whether a restart has given the job another payload than the submitted one, or may have below feature level 15. */
export function hasLaterPayload(job: JobWithJournal): boolean {
  if (job.journal?.restarts === undefined) return false;
  return job.journal.submitted === undefined || submittedSpec(job) !== job.spec;
}

/** Whether a corrected spec gives the job's handler the input that was submitted, or that of its current round. */
export function keepsHandlerInput(job: JobWithJournal, { task, inputs }: JobSpec): boolean {
  const before = job.spec.task;
  if (before.kind !== 'handler' || task.kind !== 'handler' || task.handler !== before.handler) return false;
  // A secret payload never goes to the value store, and the payload of a secret round must stay hidden.
  if (job.journal?.submitted !== undefined && task.secretPayload !== before.secretPayload) return false;
  const isKnownPayload = isSamePayload(task, before) || isSamePayload(task, job.journal?.submitted ?? before);
  return isKnownPayload && valuesText(inputs) === valuesText(job.spec.inputs);
}

function valuesText(inputs: JobSpec['inputs']): string {
  return JSON.stringify((inputs?.params ?? []).map(({ name, value }) => `${name}=${value}`).sort());
}

/** Returns a handler job's spec with this payload. A spec that has the payload already is returned unchanged. */
export function withHandlerPayload(spec: JobSpec, next: HandlerPayload, hasStoredInputs = false): JobSpec {
  if (spec.task.kind !== 'handler' || isSamePayload(spec.task, next)) return spec;
  const { payloadRef: _, ...task } = spec.task;
  const needsValues = next.payloadRef !== undefined || hasStoredInputs;
  return withValuesNeeded({ ...spec, task: { ...task, ...onlyPayload(next) } }, needsValues);
}

export function isSamePayload(left: HandlerPayload, right: HandlerPayload): boolean {
  return left.payload === right.payload && left.payloadRef?.sha256 === right.payloadRef?.sha256;
}

export function onlyPayload({ payload, payloadRef }: HandlerPayload): HandlerPayload {
  return { payload, ...(payloadRef && { payloadRef }) };
}

/** Returns a child job's journal as its parent keeps it. The submitted payload is in the parent's own spec. */
export function withoutBeginning({ submitted: _submitted, startedAtMs: _startedAtMs, ...journal }: Journal): Journal {
  return journal;
}
