import { isJson } from '@synod/jobs';
import type {
  CallWrite,
  CancelledWrite,
  JobId,
  JournalError,
  JournalWrite,
  PublishWrite,
  ReceiveWrite,
  SelectWrite,
  SignalWrite,
  StepWrite,
} from '@synod/jobs';
import {
  CALL_FINGERPRINT_MAX_CHARACTERS,
  CALLED_JOBS_MAX,
  DELAY_MAX_MS,
  ERROR_TYPE_MAX_CHARACTERS,
  JOBS_TOO_LARGE,
  JOURNAL_ERROR_DETAILS_MAX_BYTES,
  JOURNAL_NAME_MAX_CHARACTERS,
  JOURNAL_VALUE_MAX_BYTES,
  JOURNAL_WRITES_MAX,
  MAILBOX_MAX_MESSAGES,
  MESSAGE_MAX_CHARACTERS,
  PUBLISHED_MAX_BYTES,
  RECEIVE_TOPICS_MAX,
  SELECT_SIGNALS_MAX,
} from '@synod/wire';
import type { WireJobSpec, WireJournalError, WireJournalWrite } from '@synod/wire';
import { attemptRefFromWire } from '../workers/attempts.js';
import { journalEntryKinds } from '../enums.js';
import { ContractError } from '../errors/errors.js';
import { readJobSpec } from '../specs/job-spec.js';
import type { SpecDefaults } from '../specs/job-spec.js';
import { SUBMIT_MAX_BYTES } from '../limits.js';
import { readTopic } from './messages.js';
import { SIGNAL_NAME_PATTERN } from '../workflows/signals.js';
import { boundOf, specBytes, specBytesBound } from '../formats/spec-bytes.js';
import { readValueRef } from '../jobs/values.js';
import { shown, Violations } from '../validation/violations.js';
import { refuseAliases } from '../specs/aliases.js';

const NAME_PATTERN = new RegExp(`^\\P{Cc}{1,${JOURNAL_NAME_MAX_CHARACTERS}}$`, 'u');
const FINGERPRINT_PATTERN = new RegExp(`^[ -~]{1,${CALL_FINGERPRINT_MAX_CHARACTERS}}$`);
const PROMPT_MAX_CHARACTERS = 1_000;
/** The most that a write takes in the log beside its entry: its field names, ids and numbers. */
const WRITE_FRAME_BYTES = 200;

/** Looks up the default queue and settings for the jobs of a call. */
export interface CallDefaults {
  /** Returns the queue of the job that makes the call, or undefined if that job is not running. */
  readonly queueOf: (jobId: JobId) => string | undefined;
  readonly ofQueue: SpecDefaults;
}

/** A worker's journal write with its sequence number. An invalid write has a `problem` for the handler's author. */
export type ReadJournalWrite = { readonly sequence: string } & (
  | { readonly write: JournalWrite }
  | { readonly write: undefined; readonly problem: string; readonly reason?: string | undefined }
);

/**
 * Validates and converts the writes of one message, each by itself, so that an invalid write doesn't affect the others.
 * No problem quotes a step's value, which may be secret. Throws `invalidRequest` only if there are too many writes.
 */
export function journalWritesFromWire(wires: readonly WireJournalWrite[], defaults: CallDefaults): ReadJournalWrite[] {
  const violations = new Violations();
  violations.list('journal_writes', 'writes', wires, JOURNAL_WRITES_MAX);
  violations.throwIfAny();
  return wires.map((wire) => {
    const { sequence } = wire;
    try {
      return { sequence, write: readWrite(wire, defaults) };
    } catch (error) {
      if (!(error instanceof ContractError)) throw error;
      const found = error.facts.code === 'invalidRequest' ? error.facts.violations : [];
      const reason = found.find((violation) => violation.reason !== undefined)?.reason;
      const subject = wire.publish ? 'the published value' : shown(wire.name);
      return { sequence, write: undefined, problem: `${subject} can't be recorded: ${error.message}`, reason };
    }
  });
}

/** An upper bound for the size of a write in the log, computed without encoding the write. */
export function journalWriteBytesBound({ entry, openWait }: JournalWrite): number {
  const frameBytes = WRITE_FRAME_BYTES + (openWait === undefined ? 0 : boundOf({ openWait }));
  if (entry.kind !== 'call') return frameBytes + boundOf(entry);
  return entry.specs.reduce((sum, spec) => sum + specBytesBound(spec), frameBytes + boundOf({ ...entry, specs: [] }));
}

const NO_ATTEMPT = { jobId: '', attempt: 0, fencingToken: '0' };

function readWrite(wire: WireJournalWrite, defaults: CallDefaults): JournalWrite {
  const { jobId, attempt, fencingToken } = attemptRefFromWire(wire.attempt ?? NO_ATTEMPT, 'attempt');
  const violations = new Violations();
  if (!wire.publish) readName('name', wire.name, violations);
  const entry = readEntry(wire, jobId, defaults, violations);
  if (entry === undefined) violations.add('', 'entry', 'is of a kind that this coordinator does not know: upgrade it');
  if (wire.openWait) readName('open_wait', wire.openWait, violations);
  violations.throwIfAny();
  const write = { jobId, attempt, fencingToken, entry: entry as JournalWrite['entry'] };
  return wire.openWait ? { openWait: wire.openWait, ...write } : write;
}

function readEntry(
  wire: WireJournalWrite,
  jobId: JobId,
  defaults: CallDefaults,
  violations: Violations,
): JournalWrite['entry'] | undefined {
  const { name, step, sleepMs, signal, call, receive, caught, cancelled, start, select, cancelCall, publish, patch } =
    wire;
  const readJobs = (jobs: NonNullable<typeof call>) =>
    readCall(name, jobs, defaults.queueOf(jobId) ?? '', defaults.ofQueue, violations);
  if (step) return readStep(name, step, violations);
  if (signal) return readSignalWait(name, signal, violations);
  if (call) return readJobs(call);
  if (sleepMs !== undefined) return { kind: 'sleep', name, sleepMs: readWaitMs('sleep_ms', sleepMs, violations) };
  if (receive) return readReceive(name, receive, violations);
  if (caught) return { kind: 'caught', name };
  if (cancelled !== undefined) return readCancelled(name, cancelled);
  if (start) return { ...readJobs({ ...start, isList: false }), isStart: true };
  if (select) return readSelect(name, select, violations);
  if (cancelCall !== undefined)
    return { kind: 'cancelCall', name, call: readName('cancel_call', cancelCall, violations) };
  if (publish) return readPublish(publish, violations);
  if (patch !== undefined) return { kind: 'patch', name, isPatched: patch };
  if (wire.withdrawn) return { kind: 'withdrawn', name };
  return undefined;
}

function readName(field: string, name: string, violations: Violations): string {
  if (!NAME_PATTERN.test(name)) {
    violations.add('', field, `must have 1 to ${JOURNAL_NAME_MAX_CHARACTERS} characters, and no control characters`);
  }
  return name;
}

function readSignalName(field: string, name: string, violations: Violations): string {
  if (!SIGNAL_NAME_PATTERN.test(name)) {
    violations.add('', field, 'must have 1 to 64 ASCII letters, digits, "_" and "-" for a signal');
  }
  return name;
}

function readCancelled(name: string, kind: WireJournalWrite['cancelled']): CancelledWrite | undefined {
  const entryKind = journalEntryKinds.fromWire(kind);
  return entryKind && { kind: 'cancelled', name, entryKind };
}

function readStep(name: string, wire: NonNullable<WireJournalWrite['step']>, violations: Violations): StepWrite {
  const { value, isCaught, tries, retryInMs } = wire;
  const sizeBytes = Buffer.byteLength(value);
  if (sizeBytes > JOURNAL_VALUE_MAX_BYTES) {
    const most = `at most ${JOURNAL_VALUE_MAX_BYTES} are allowed, unless the coordinators have a --value-store and the worker uploads it`;
    violations.add('', 'value', `takes ${sizeBytes} bytes; ${most}`);
  } else if (value !== '' && !isJson(value)) {
    violations.add('', 'value', 'must be JSON text');
  }
  // The duration is only for display, so a wrong clock on the worker must not cost the step's result.
  const durationMs = Math.min(Number(wire.durationMs), DELAY_MAX_MS);
  const step: StepWrite = wire.error
    ? { kind: 'step', name, durationMs, value: '', error: readError(wire.error), isCaught: isCaught && !tries }
    : { kind: 'step', name, durationMs, value, isCaught: false };
  if (wire.beforeStart) Object.assign(step, { beforeStart: true });
  if (wire.valueRef && !wire.error) {
    if (value !== '') violations.add('', 'value_ref', 'is given together with value: keep one');
    Object.assign(step, { valueRef: readValueRef(wire.valueRef, 'value_ref', violations) });
  }
  if (retryInMs === undefined) return tries ? { tries, ...step } : step;
  if (!tries || !wire.error) violations.add('', 'retry_in_ms', 'is only for a failed try: give tries and error too');
  return { tries, retryInMs: readWaitMs('retry_in_ms', retryInMs, violations), ...step };
}

/** Texts that are too long are cut, because refusing the write would replace the step's own error with another. */
function readError({ type, message, details }: WireJournalError): JournalError {
  return {
    type: firstCharacters(type, ERROR_TYPE_MAX_CHARACTERS),
    message: firstCharacters(message, MESSAGE_MAX_CHARACTERS),
    details: Buffer.byteLength(details) <= JOURNAL_ERROR_DETAILS_MAX_BYTES && isJson(details) ? details : '',
  };
}

function readSignalWait(
  name: string,
  { timeoutMs, prompt }: NonNullable<WireJournalWrite['signal']>,
  violations: Violations,
): SignalWrite {
  readSignalName('name', name, violations);
  if (firstCharacters(prompt, PROMPT_MAX_CHARACTERS) !== prompt) {
    violations.add('', 'prompt', `is too long: shorten it to ${PROMPT_MAX_CHARACTERS} characters`);
  }
  return { kind: 'signal', name, timeoutMs: readWaitMs('timeout_ms', timeoutMs, violations), prompt };
}

function readReceive(
  name: string,
  { topics, max, timeoutMs }: NonNullable<WireJournalWrite['receive']>,
  violations: Violations,
): ReceiveWrite {
  violations.list('', 'topics', topics, RECEIVE_TOPICS_MAX);
  violations.throwIfAny();
  return {
    kind: 'receive',
    name,
    topics: topics.map((topic, index) => readTopic(`topics[${index}]`, topic, violations)),
    max: violations.integer('', 'max', max, { min: 1, max: MAILBOX_MAX_MESSAGES, fallback: 1 }),
    ...(timeoutMs !== undefined && { timeoutMs: readWaitMs('timeout_ms', timeoutMs, violations) }),
  };
}

function readSelect(
  name: string,
  { calls, topics, signals, timeoutMs }: NonNullable<WireJournalWrite['select']>,
  violations: Violations,
): SelectWrite {
  violations.list('', 'calls', calls, CALLED_JOBS_MAX);
  violations.list('', 'topics', topics, RECEIVE_TOPICS_MAX);
  violations.list('', 'signals', signals, SELECT_SIGNALS_MAX);
  if (calls.length + topics.length + signals.length === 0 && timeoutMs === undefined) {
    violations.add('', 'select', 'would wait for ever: give it calls, topics, signals or a timeout');
  }
  violations.throwIfAny();
  return {
    kind: 'select',
    name,
    calls: calls.map((call, index) => readName(`calls[${index}]`, call, violations)),
    topics: topics.map((topic, index) => readTopic(`topics[${index}]`, topic, violations)),
    signals: signals.map((signal, index) => readSignalName(`signals[${index}]`, signal, violations)),
    ...(timeoutMs !== undefined && { timeoutMs: readWaitMs('timeout_ms', timeoutMs, violations) }),
  };
}

function readPublish(wire: NonNullable<WireJournalWrite['publish']>, violations: Violations): PublishWrite {
  const { value } = wire;
  const sizeBytes = Buffer.byteLength(value);
  if (sizeBytes > PUBLISHED_MAX_BYTES) {
    violations.add(
      '',
      'value',
      `takes ${sizeBytes} bytes; at most ${PUBLISHED_MAX_BYTES} are allowed: publish a summary`,
    );
  } else if (!isJson(value)) {
    violations.add('', 'value', 'must be JSON text');
  }
  const position = Number(wire.position);
  if (position < 1 || !Number.isSafeInteger(position)) violations.add('', 'position', 'must be from 1 to 2^53 - 1');
  return { kind: 'publish', name: '', value, position };
}

function readCall(
  name: string,
  { specs: wires, isList, fingerprints }: NonNullable<WireJournalWrite['call']>,
  callerQueue: string,
  defaults: SpecDefaults,
  violations: Violations,
): CallWrite {
  violations.list('', 'jobs', wires, CALLED_JOBS_MAX);
  if (!isList && wires.length !== 1) violations.add('', 'jobs', `must be exactly one job, not ${wires.length}`);
  if (fingerprints.length > 0) checkFingerprints(fingerprints, wires.length, violations);
  const fieldOf = (index: number): string => (isList ? `jobs[${index}]` : 'job');
  wires.forEach((wire, index) => refuseNestedJobs(wire, fieldOf(index), violations));
  violations.throwIfAny();
  const specs = wires.map((wire, index) =>
    readJobSpec({ ...wire, queue: wire.queue || callerQueue }, fieldOf(index), violations, defaults),
  );
  specs.forEach((spec, index) => refuseAliases(spec, fieldOf(index), violations));
  violations.throwIfAny();
  const call: CallWrite = { kind: 'call', name, specs, isList, ...(fingerprints.length > 0 && { fingerprints }) };
  if (specs.reduce((sum, spec) => sum + specBytesBound(spec), 0) <= SUBMIT_MAX_BYTES) return call;
  const sizeBytes = specs.reduce((sum, spec) => sum + specBytes(spec), 0);
  if (sizeBytes > SUBMIT_MAX_BYTES) {
    violations.add(
      '',
      'jobs',
      `take ${sizeBytes} bytes; at most ${SUBMIT_MAX_BYTES} are allowed: make several calls`,
      JOBS_TOO_LARGE,
    );
  }
  return call;
}

function checkFingerprints(fingerprints: readonly string[], jobCount: number, violations: Violations): void {
  if (fingerprints.length !== jobCount) {
    violations.add('', 'fingerprints', `has ${fingerprints.length} items for ${jobCount} jobs: give one for each job`);
  } else if (!fingerprints.every((fingerprint) => FINGERPRINT_PATTERN.test(fingerprint))) {
    violations.add(
      '',
      'fingerprints',
      `must each have 1 to ${CALL_FINGERPRINT_MAX_CHARACTERS} printable ASCII characters`,
    );
  }
}

/**
 * Refuses a called job that is a workflow or has an on-failure job. The state machine would refuse it too, but only
 * after the conversion, which is slow for a workflow.
 */
function refuseNestedJobs({ workflow, onFailure }: WireJobSpec, prefix: string, violations: Violations): void {
  if (workflow) violations.add(prefix, '', 'is a workflow, but only handler jobs can be called: submit it in a step');
  if (onFailure)
    violations.add(prefix, 'on_failure', 'is not for a called job: catch CallFailed in the handler instead');
}

function readWaitMs(field: string, value: string, violations: Violations): number {
  const waitMs = Number(value);
  if (waitMs > DELAY_MAX_MS) violations.add('', field, `is ${value} ms, but a wait can take at most 366 days`);
  return waitMs;
}

/** Cuts a text after `count` Unicode characters. Half a surrogate pair would not be valid UTF-8 in a message. */
function firstCharacters(text: string, count: number): string {
  if (text.length <= count) return text;
  return Array.from(text.slice(0, 2 * count))
    .slice(0, count)
    .join('');
}
