// What an unfinished job takes from the backlog's budget. A charge estimates a coordinator's memory, but is computed
// from the job alone, so that all replicas agree. Changing any figure in this file needs a new feature level.
//
// A job's queue, priority and times are not part of its own charge. Changing them therefore needs no room.
import { unreachable } from '@synod/base';
import { usedSignalBytes } from '../records/journals/used-signals.js';
import type { AttemptEnd, Base64, JobSpec, Step, Task } from '../records/jobs/job.js';
import { keptSignalBytes, senderBytes } from '../records/journals/journal-signals.js';
import {
  entryBytes,
  fieldBytes,
  fingerprintBytes,
  referenceBytes,
  unreadBytes,
  VALUE_REF_BYTES,
} from '../records/journals/journal-sizes.js';
import type { Journal, MailboxMessage } from '../records/journals/journal.js';
import { mailboxBytes } from '../records/journals/mailbox.js';
import type { Signal } from '../records/workflows/signal.js';
import type { JobEntry } from './job-entry.js';
import { isParent } from '../records/jobs/is-parent.js';

/**
 * Memory on the JavaScript heap counts this many times. A full default budget then takes at most 1.4 GiB of a heap that
 * Node limits to 2 or 4 GiB.
 */
export const HEAP_WEIGHT = 3;

/** A packed job without its texts, and its places in the indexes. */
const JOB_BYTES = 160;
/** A finished attempt without its texts. */
const ATTEMPT_BYTES = 96;
/** An entry of a journal, a called job in an entry, a message or a signal, without its texts. */
const JOURNAL_ITEM_BYTES = 96;
/** What an element of a list or a field of a record takes beside its text. */
const ELEMENT_BYTES = 8;

/** The measured sizes of objects on the heap, without their texts. */
const HEAP_BYTES = {
  parent: 2_400,
  /** A step's definition, and the child job that will run the step. */
  step: 1_600,
  arrayTask: 500,
  /** A key's place in its queue's turns and limits. */
  limitKey: 1_400,
  /** The indexes of the jobs that have the same queue and the same requirements for a worker. */
  jobClass: 1_700,
};

/** This many combinations of a queue and requirements for a worker are not charged. Few clusters have more. */
const FREE_JOB_CLASSES = 1_000;

/**
 * The journal that was charged last. Each change to a job asks for the charge of its journal several times in a row.
 */
let lastJournal: { readonly journal: Journal; readonly bytes: number } | undefined;

const chargesOfSteps = new WeakMap<readonly Step[], number>();

/** Returns all that an unfinished job is charged: its spec, its finished attempts and the results of its children. */
export function jobCharge(job: JobEntry): number {
  return attemptsCharge(job) + resultsCharge(job.parts?.keptUnits ?? 0) + definitionCharge(job);
}

/** Returns the part of a job's charge that changes only with its spec. */
export function definitionCharge(job: JobEntry): number {
  const { part, parts } = job;
  if (part === undefined) return ownSpecCharge(job);
  // A workflow has paid for the jobs of its steps in advance.
  if (part.step !== undefined) return parts === undefined ? 0 : HEAP_WEIGHT * valueBytes(job.spec.inputs);
  // An item that is a workflow pays for the jobs of its own steps.
  if (parts !== undefined) return ownSpecCharge(job);
  // The tasks of an array mostly share one copy of their texts, so the texts aren't weighted.
  return HEAP_WEIGHT * HEAP_BYTES.arrayTask + textBytes(job.spec);
}

/** Returns `specCharge(job.spec)`, without decoding the payload of a packed job. */
export function ownSpecCharge(job: JobEntry): number {
  const { specWithoutPackedPayload: spec, packedPayloadBytes } = job;
  if (isParent(spec)) return specCharge(job.spec);
  // A payload is charged by the length of its base64 text, which includes the padding.
  return specCharge(spec) + 3 * Math.ceil(packedPayloadBytes / 3);
}

/** Returns the charge of a newly submitted job. It includes the job's steps and its `onFailure` job. */
export function specCharge(spec: JobSpec): number {
  const own = isParent(spec) ? parentCharge(spec) : JOB_BYTES + textBytes(spec);
  return own + (spec.onFailure === undefined ? 0 : specCharge(spec.onFailure));
}

export function specsCharge(specs: readonly JobSpec[]): number {
  return specs.reduce((sum, spec) => sum + specCharge(spec), 0);
}

/** Returns the charge of the finished attempts that a job keeps, and of the journal that its attempts have written. */
export function attemptsCharge({
  attempts,
  journal,
}: {
  readonly attempts: readonly { readonly end: AttemptEnd | undefined }[];
  readonly journal?: Journal | undefined;
}): number {
  let bytes = journalCharge(journal);
  for (const { end } of attempts) if (end !== undefined) bytes += attemptCharge(end);
  return bytes;
}

export function journalCharge(journal: Journal | undefined): number {
  if (journal === undefined) return 0;
  if (lastJournal?.journal !== journal) lastJournal = { journal, bytes: measureJournal(journal) };
  return lastJournal.bytes;
}

function measureJournal(journal: Journal): number {
  const { entries, keptSignals, signalKeys = [], mailbox = [], earlierReceives } = journal;
  const { payload = '', payloadRef, submitted, usedSignals } = journal;
  let bytes = keptSignalBytes(keptSignals) + fieldBytes(journal) + (payloadRef ? VALUE_REF_BYTES : payload.length);
  if (submitted !== undefined) bytes += submitted.payloadRef ? VALUE_REF_BYTES : submitted.payload.length;
  bytes += mailbox.length * JOURNAL_ITEM_BYTES + mailboxBytes(mailbox);
  for (const entry of entries) {
    const items = 1 + (entry.children?.length ?? 0) + (entry.messages?.length ?? 0);
    bytes += items * JOURNAL_ITEM_BYTES + entryBytes(entry) + fingerprintBytes(entry) + signalCharge(entry.signal);
    if ((entry.valueRef ?? entry.children ?? entry.messages) !== undefined) bytes += referenceBytes(entry);
    bytes += entry.exemptBytes ?? 0;
  }
  for (const { signal } of keptSignals) bytes += signalCharge(signal);
  for (const topic of earlierReceives?.topics ?? []) bytes += topic.length;
  if (usedSignals !== undefined) bytes += usedSignalBytes(usedSignals);
  for (const key of signalKeys) bytes += key.length;
  return bytes;
}

export function messageCharge(message: Pick<MailboxMessage, 'topic' | 'data' | 'dataRef'>): number {
  return JOURNAL_ITEM_BYTES + unreadBytes(message);
}

/** Returns the charge of a signal without its data and reason, which the sizes of the journal include. */
function signalCharge(signal: Signal | undefined): number {
  return signal === undefined ? 0 : JOURNAL_ITEM_BYTES + senderBytes(signal);
}

export function attemptCharge(end: AttemptEnd): number {
  const { message, result, resultRef, outputs, stdoutTail, stderrTail, progressValue = '' } = end;
  const storedBytes = (resultRef ? VALUE_REF_BYTES : 0) + (outputs ? valueBytes(outputs) : 0);
  const outputBytes = stdoutTail.length + stderrTail.length + progressValue.length;
  return ATTEMPT_BYTES + message.length + result.length + storedBytes + outputBytes;
}

/** Returns the charge of the results that a workflow keeps for later steps, from their size in UTF-16 code units. */
export function resultsCharge(units: number): number {
  return HEAP_WEIGHT * units;
}

/** Returns the charge of this many different limit keys. All jobs with one key share its charge. */
export function limitKeysCharge(keyCount: number): number {
  return HEAP_WEIGHT * HEAP_BYTES.limitKey * keyCount;
}

/** Returns the charge of this many different combinations of a queue and requirements for a worker. */
export function jobClassesCharge(classCount: number): number {
  return jobClassCharge() * Math.max(0, classCount - FREE_JOB_CLASSES);
}

/** Returns the charge of one such combination beyond the free ones. */
export function jobClassCharge(): number {
  return HEAP_WEIGHT * HEAP_BYTES.jobClass;
}

function parentCharge(spec: JobSpec): number {
  const own = heapCharge(HEAP_BYTES.parent, textBytes(spec));
  if (spec.task.kind !== 'workflow') return own;
  const { steps } = spec.task;
  const inheritedBytes = mapBytes(spec.labels) + mapBytes(spec.workerLabels);
  return own + stepsCharge(steps) + steps.length * heapCharge(0, inheritedBytes);
}

/** The result is cached, because the runs of a schedule share one list, which may have thousands of steps. */
function stepsCharge(steps: readonly Step[]): number {
  let bytes = chargesOfSteps.get(steps);
  if (bytes === undefined) {
    bytes = steps.reduce((sum, step) => sum + stepCharge(step), 0);
    chargesOfSteps.set(steps, bytes);
  }
  return bytes;
}

function stepCharge({ name, job, needs, when, forEach, items }: Step): number {
  const hasTasks = isParent(job) || forEach !== undefined || items !== undefined;
  const innerBytes = job.task.kind === 'workflow' ? parentCharge(job) : 0;
  const objectBytes = HEAP_BYTES.step + (hasTasks ? HEAP_BYTES.parent : 0);
  const bytes = name.length + mapBytes(needs) + valueBytes(when) + valueBytes(items) + textBytes(job);
  return heapCharge(objectBytes, bytes) + innerBytes;
}

/** Texts count twice on the heap, where bytes are kept in base64 and a child job may hold a copy. */
function heapCharge(objectBytes: number, bytesOfTexts: number): number {
  return HEAP_WEIGHT * (objectBytes + 2 * bytesOfTexts);
}

/** Returns the size of the parts of a spec that a user can make long, except for steps and the `onFailure` job. */
function textBytes(spec: JobSpec): number {
  const { resources, limitKey = '', limitKeyFrom = '', uniqueKey = '', alias = '', constraints, retry, inputs } = spec;
  let bytes = taskBytes(spec.task) + mapBytes(spec.labels) + mapBytes(spec.workerLabels);
  bytes += spec.placementKey.length + limitKey.length + limitKeyFrom.length + uniqueKey.length + alias.length;
  if (spec.description !== undefined) bytes += spec.description.length;
  if (resources !== undefined) bytes += mapBytes(resources);
  if (constraints !== undefined) bytes += valueBytes(constraints);
  if (retry !== undefined) bytes += valueBytes(retry.notRetriedErrors);
  if (inputs !== undefined) bytes += valueBytes(inputs);
  return bytes;
}

function taskBytes(task: Task): number {
  switch (task.kind) {
    case 'handler':
      return task.handler.length + (task.payloadRef ? VALUE_REF_BYTES : decodedBytes(task.payload));
    case 'http':
      return task.url.length + mapBytes(task.headers) + mapBytes(task.secrets) + decodedBytes(task.body);
    case 'exec':
      return (
        task.command.length +
        task.cwd.length +
        valueBytes(task.args) +
        valueBytes(task.script) +
        valueBytes(task.image) +
        valueBytes(task.files) +
        valueBytes(task.fetch) +
        valueBytes(task.mounts) +
        (task.outputs ? valueBytes(task.outputs) : 0) +
        mapBytes(task.env) +
        mapBytes(task.secrets) +
        decodedBytes(task.stdin)
      );
    case 'wait':
      return valueBytes(task);
    case 'workflow':
      return valueBytes(task.params) + mapBytes(task.paramValues) + mapBytes(task.paramPaths);
    default:
      return unreachable(task);
  }
}

function decodedBytes({ length }: Base64): number {
  return Math.floor((length * 3) / 4);
}

function mapBytes(map: Readonly<Record<string, string | number>> | undefined): number {
  let bytes = 0;
  for (const key in map) bytes += ELEMENT_BYTES + key.length + valueBytes(map[key]);
  return bytes;
}

/** Adds up the texts in a value. An undefined field counts like an absent one, as it does in a checkpoint. */
export function valueBytes(value: unknown): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return 0;
  let bytes = 0;
  const elements: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
  for (const element of elements) if (element !== undefined) bytes += ELEMENT_BYTES + valueBytes(element);
  return bytes;
}
