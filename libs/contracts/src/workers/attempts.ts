import { inputsOf } from '@synod/jobs';
import type {
  AttemptEnd,
  AttemptRecord,
  AttemptRef,
  AttemptReport,
  Firing,
  JobSpec,
  Journal,
  PartInput,
} from '@synod/jobs';
import { PROGRESS_VALUE_MAX_BYTES, writeAttempt, writeAttemptEnd, writeAttemptReport } from '@synod/wire';
import type {
  WireAssignment,
  WireAssignmentInput,
  WireAttemptEnd,
  WireAttemptInput,
  WireAttemptRef,
  WireAttemptRefInput,
  WireAttemptReport,
  WireAttemptReportInput,
  WireWorkerHeard,
  WireWorkerHeardInput,
  WireWorkerLoad,
} from '@synod/wire';
import { base64FromBytes } from '../base64.js';
import { attemptOutcomes } from '../enums.js';
import { isImageDigest } from '../specs/image-reference.js';
import { fencingTokenFromString, fencingTokenToWire, integerFromWire, unsignedFromWire } from '../integers.js';
import { jobSpecToWire } from '../specs/job-spec.js';
import { patchesToWire, replayedEntriesToWire } from '../durable-steps/journals.js';
import {
  DELAY_MAX_MS,
  ERROR_TYPE_MAX_CHARACTERS,
  JOURNAL_NAME_MAX_CHARACTERS,
  MESSAGE_MAX_CHARACTERS,
  OUTPUT_TAIL_MAX_BYTES,
  PAYLOAD_MAX_BYTES,
  REPORTS_MAX,
  RESULT_MAX_BYTES,
} from '@synod/wire';
import { readRetryAdvice } from './retry-advice.js';
import { JOB_ID_RULE } from '../validation/rules.js';
import { runInputsToWire, withScheduledTime } from '../workflows/run-inputs.js';
import { readStoredResults, readValueRef } from '../jobs/values.js';
import { templateProblemsFromWire } from './pods.js';
import { Violations } from '../validation/violations.js';

const ATTEMPT_RULE = { min: 1, max: 0xffff_ffff };
const SIGNAL_RULE = { maxCharacters: 32 };

function readRef(
  wire: WireAttemptRef | WireAttemptReport | WireAssignment,
  prefix: string,
  violations: Violations,
): AttemptRef {
  return {
    jobId: violations.text(prefix, 'job_id', wire.jobId, JOB_ID_RULE),
    attempt: violations.integer(prefix, 'attempt', wire.attempt, ATTEMPT_RULE),
    fencingToken: fencingTokenFromString(wire.fencingToken),
  };
}

/** Validates a reference to an attempt. Throws `invalidRequest` or `fencingTokenInvalid`. */
export function attemptRefFromWire(wire: WireAttemptRef, field = 'attempt_ref'): AttemptRef {
  const violations = new Violations();
  const ref = readRef(wire, field, violations);
  violations.throwIfAny();
  return ref;
}

export function attemptRefToWire(ref: AttemptRef): WireAttemptRefInput {
  return { jobId: ref.jobId, attempt: ref.attempt, fencingToken: fencingTokenToWire(ref.fencingToken) };
}

/**
 * Reads the attempt reports of one message, at most {@link REPORTS_MAX}. Messages and output tails that are too long are
 * truncated. Any other invalid part of an end fails its attempt, because the worker would resend a refused report
 * forever. Throws only if there are too many reports, or if one names no attempt.
 */
export function attemptReportsFromWire(
  wires: readonly WireAttemptReport[],
  field = 'reports.reports',
): AttemptReport[] {
  const violations = new Violations();
  if (wires.length > REPORTS_MAX)
    violations.add('', field, `has ${wires.length} reports; send ${REPORTS_MAX} at a time`);
  violations.throwIfAny();
  const reports = wires.map((wire, index) => readReport(wire, `${field}[${index}]`, violations));
  violations.throwIfAny();
  return reports;
}

function readReport(wire: WireAttemptReport, prefix: string, violations: Violations): AttemptReport {
  const { jobId, attempt, fencingToken } = readRef(wire, prefix, violations);
  const problems = new Violations();
  const report: AttemptReport = {
    jobId,
    attempt,
    fencingToken,
    startedAtMs: optionalTime(wire.startedAtMs),
    finishedAtMs: optionalTime(wire.finishedAtMs),
    end: wire.end ? readEnd(wire.end, problems) : undefined,
    // A malformed digest is left out, because refusing the report would lose the attempt's outcome.
    ...(isImageDigest(wire.imageDigest) ? { imageDigest: wire.imageDigest } : {}),
    ...(wire.causedByHost ? { causedByHost: true } : {}),
  };
  if (wire.end?.restart && report.end?.outcome === 'failed' && !problems.any)
    return Object.assign(report, readRestart(wire.end.restart, report.end));
  const advice = wire.end?.retryAdvice;
  return advice && report.end ? Object.assign(report, readRetryAdvice(advice, report.end)) : report;
}

function readRestart(
  { payload, payloadRef }: NonNullable<WireAttemptEnd['restart']>,
  reported: AttemptEnd,
): Pick<AttemptReport, 'end' | 'restartPayload' | 'restartPayloadRef'> {
  const { suspendedOn: _suspendedOn, snoozeMs: _snoozeMs, waitsForValueStore: _waits, ...end } = reported;
  if (payloadRef) {
    const problems = new Violations();
    const restartPayloadRef = readValueRef(payloadRef, 'restart.payload_ref', problems);
    if (payload.length > 0) problems.add('restart', 'payload_ref', 'is given together with payload');
    if (problems.any) return { end: invalidReportEnd(end, problems) };
    return { end: { restarted: true, ...end }, restartPayload: '', restartPayloadRef };
  }
  if (payload.length <= PAYLOAD_MAX_BYTES)
    return { end: { restarted: true, ...end }, restartPayload: base64FromBytes(payload) };
  const message = `The payload of the restart takes ${payload.length} bytes; at most ${PAYLOAD_MAX_BYTES} are allowed, unless the coordinators have a --value-store and the worker uploads it.`;
  return { end: { ...end, message } };
}

/** An invalid time is left out, so the cluster records its own. Failing the attempt would repeat finished work. */
function optionalTime(value: string | undefined): number | undefined {
  const timeMs = Number(value);
  return Number.isSafeInteger(timeMs) && timeMs >= 0 ? timeMs : undefined;
}

function readEnd(wire: WireAttemptEnd, problems: Violations): AttemptEnd {
  const outcome = attemptOutcomes.fromWire(wire.outcome);
  if (outcome === undefined) problems.add('end', 'outcome', `is not how an attempt can end: ${wire.outcome}`);
  const end: AttemptEnd = {
    outcome: outcome ?? 'failed',
    exitCode: wire.exitCode,
    signal: problems.text('end', 'signal', wire.signal, SIGNAL_RULE),
    message: wire.message.slice(0, MESSAGE_MAX_CHARACTERS),
    result: base64FromBytes(problems.bytes('end', 'result', wire.result, RESULT_MAX_BYTES)),
    stdoutTail: base64FromBytes(truncateTail(wire.stdoutTail)),
    stderrTail: base64FromBytes(truncateTail(wire.stderrTail)),
    // Keep the spread last: on Node 20, each property after a leading spread takes about a microsecond.
    ...(wire.errorType === '' ? {} : { errorType: wire.errorType.slice(0, ERROR_TYPE_MAX_CHARACTERS) }),
  };
  // An invalid value is left out, because failing the attempt for it would repeat finished work.
  const { progressValue } = wire;
  if (progressValue && isProgressValue(progressValue)) Object.assign(end, { progressValue });
  if (wire.resultMasked !== undefined) Object.assign(end, { resultMasked: wire.resultMasked });
  if (problems.any) return invalidReportEnd(end, problems);
  if (outcome === 'succeeded' && (wire.resultRef || wire.outputs.length > 0)) return withStoredResults(end, wire);
  if (wire.waitsForValueStore && outcome === 'failed') return { waitsForValueStore: true, ...end };
  // A name has up to two UTF-16 code units for each character.
  if (wire.suspendedOn && outcome === 'failed') {
    return { suspendedOn: wire.suspendedOn.slice(0, 2 * JOURNAL_NAME_MAX_CHARACTERS), ...end };
  }
  if (outcome !== 'failed') return end;
  if (wire.snoozeMs === undefined) return wire.expectedError ? { expectedError: true, ...end } : end;
  // A snooze that is too long is shortened, because refusing the report would lose the attempt's outcome.
  return { snoozeMs: Math.min(Number(wire.snoozeMs), DELAY_MAX_MS), ...end };
}

function isProgressValue(text: string): boolean {
  if (Buffer.byteLength(text) > PROGRESS_VALUE_MAX_BYTES) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function withStoredResults(end: AttemptEnd, wire: WireAttemptEnd): AttemptEnd {
  const problems = new Violations();
  const stored = readStoredResults(wire, problems);
  return problems.any ? invalidReportEnd(end, problems) : { ...end, ...stored };
}

function invalidReportEnd(end: AttemptEnd, problems: Violations): AttemptEnd {
  const message = `its worker sent an invalid report: ${problems.summary}`.slice(0, MESSAGE_MAX_CHARACTERS);
  return { ...end, outcome: 'failed', message, signal: '', result: '' };
}

function truncateTail(tail: Buffer): Buffer {
  return tail.length <= OUTPUT_TAIL_MAX_BYTES ? tail : tail.subarray(tail.length - OUTPUT_TAIL_MAX_BYTES);
}

export function attemptReportToWire(report: AttemptReport): WireAttemptReportInput {
  const wire = writeAttemptReport({ ...report, fencingToken: fencingTokenToWire(report.fencingToken) });
  // An agent gives no other advice.
  if (report.retryAdvice?.isFinal && wire.end) wire.end.retryAdvice = { isFinal: true };
  return wire;
}

export function attemptToWire(record: AttemptRecord): WireAttemptInput {
  const wire = writeAttempt({ ...record, fencingToken: fencingTokenToWire(record.fencingToken) });
  if (record.end === undefined) return wire;
  Object.assign(wire, writeAttemptEnd(record.end));
  // A stored copy serves only the job's workflow. Readers of the job get the result itself.
  if (record.end.resultRef !== undefined && record.end.result !== '') delete wire.resultRef;
  return wire;
}

/** An attempt that is sent to a worker to run. */
export interface AssignedAttempt extends AttemptRef {
  readonly spec: JobSpec;
  /**
   * Set if a schedule submitted the job. Holds the schedule's id and the time for which the run was scheduled. These
   * values travel to the worker inside the job's spec.
   */
  readonly firing?: Firing;
  /** The input of a workflow step or array task. */
  readonly input?: PartInput;
  readonly gpus?: readonly number[] | undefined;
  readonly prefetched?: true | undefined;
  /** How many earlier attempts count towards the limit of the job's retry policy. Absent means 0. */
  readonly failedAttempts?: number | undefined;
  readonly journal?: Journal | undefined;
  /** Set if this attempt cleans up. */
  readonly cleansUp?: true | undefined;
}

/** What an assignment needs if the worker supports journals. */
export interface JournalSupport {
  /** The text from which the keys of the handler's steps derive. */
  readonly scope: string;
  /** Version 2 adds retries of steps, messages, restarts and cleaning up. */
  readonly version: 1 | 2 | 3 | 4;
  /** Whether an earlier attempt may have run a step after the journal's last entry. */
  readonly mayHaveUnrecordedStep?: boolean | undefined;
  /** The cluster's time, from which the worker computes the rest of a step's back-off. */
  readonly nowMs: number;
}

/**
 * Converts an assignment to its wire form. `before` is the previous assignment in the same message. If both are child
 * jobs with the same parent, step and spec, the shared data is not sent again: the spec is omitted, and the input holds
 * only `index` and `item`.
 */
export function assignmentToWire(
  assigned: AssignedAttempt,
  before?: AssignedAttempt,
  journals?: JournalSupport,
): WireAssignmentInput {
  const { spec, input, gpus, failedAttempts = 0 } = assigned;
  const isAlike =
    input !== undefined &&
    before?.spec === spec &&
    !(assigned.cleansUp ?? before.cleansUp) &&
    before.input?.parent === input.parent &&
    before.input.step === input.step;
  const inputs = input === undefined ? inputsOf(assigned) : input.inputs;
  const timed = assigned.cleansUp && journals !== undefined ? withTimeToCleanUp(spec, failedAttempts) : spec;
  const wire: WireAssignmentInput = {
    jobId: assigned.jobId,
    attempt: assigned.attempt,
    fencingToken: fencingTokenToWire(assigned.fencingToken),
    spec: isAlike ? null : jobSpecToWire(forWorker(withScheduledTime(timed, inputs))),
    triesLeft: triesLeft(spec, failedAttempts),
  };
  if (input !== undefined) wire.part = isAlike ? { index: input.index, item: input.item } : input;
  if (inputs !== undefined && !isAlike) wire.inputs = runInputsToWire(inputs);
  if (gpus !== undefined) wire.gpus = gpus;
  if (assigned.prefetched) wire.prefetched = true;
  if (failedAttempts > 0) wire.failedAttempts = failedAttempts;
  if (spec.task.kind !== 'handler') return wire;
  wire.acceptsRetryAdvice = true;
  if (journals !== undefined) {
    wire.journalScope = journals.scope;
    if (journals.mayHaveUnrecordedStep) wire.mayHaveUnrecordedStep = true;
    if (assigned.journal !== undefined) wire.journal = replayedEntriesToWire(assigned.journal);
  }
  if (journals !== undefined && journals.version >= 3 && assigned.journal !== undefined) {
    wire.patches = patchesToWire(assigned.journal);
    wire.pendingPatches = assigned.journal.patches?.filter(({ isPending }) => isPending).map(({ name }) => name);
    wire.publishedPosition = assigned.journal.published?.position;
  }
  if (journals !== undefined && journals.version >= 2) {
    wire.journalVersion = journals.version;
    if (assigned.journal !== undefined) wire.assignedAtMs = journals.nowMs;
    if (assigned.cleansUp) wire.cleansUp = true;
    else if (spec.cleanUpTimeoutMs !== undefined) wire.cleansUpAfterTimeout = true;
    if (assigned.cleansUp && assigned.journal?.cleanUp?.overtook) wire.overtakes = true;
  }
  if (spec.retry !== undefined) {
    wire.hasRetryPolicy = true;
    wire.notRetriedErrors = spec.retry.notRetriedErrors;
  }
  return wire;
}

/** Returns how many tries a job has left, including the attempt that is being assigned. */
export function triesLeft({ retry, mode }: JobSpec, failedAttempts: number): number {
  if (retry === undefined || mode === 'atMostOnce') return 1;
  return Math.max(1, retry.maxAttempts - failedAttempts);
}

/** The job's timeout may lead to another try of a clean-up, but must not end the clean-up while that has time left. */
function withTimeToCleanUp(spec: JobSpec, failedAttempts: number): JobSpec {
  const isTriedAgain = triesLeft(spec, failedAttempts) > 1 && !spec.retry?.notRetriedErrors.includes('timedOut');
  return isTriedAgain ? spec : { ...spec, startToCloseTimeoutMs: 0 };
}

const NOT_FOR_WORKERS = [
  'delayMs',
  'runAtMs',
  'expiresAtMs',
  'scheduleToStartTimeoutMs',
  'retry',
  'onFailure',
  'constraints',
  'inputs',
  'limitKeyFrom',
  'description',
] as const;

/**
 * Returns the spec without the fields that a worker doesn't need. Those fields matter only before an attempt starts or
 * after it ends.
 */
function forWorker(spec: JobSpec): JobSpec {
  if (NOT_FOR_WORKERS.every((name) => spec[name] === undefined)) return spec;
  const copy: { -readonly [Name in keyof JobSpec]: JobSpec[Name] } = { ...spec };
  for (const name of NOT_FOR_WORKERS) delete copy[name];
  return copy;
}

/** Reads a heartbeat. Invalid load figures are dropped rather than rejected, because nothing depends on them. */
export function heartbeatFromWire(wire: {
  workerId: string;
  incarnation: string;
  sequence: string;
  load?: WireWorkerLoad | null;
}): Heartbeat {
  const load = loadFromWire(wire.load);
  return {
    ...(load === undefined ? {} : { load }),
    workerId: wire.workerId,
    incarnation: integerFromWire(wire.incarnation, 'incarnation'),
    sequence: integerFromWire(wire.sequence, 'sequence'),
  };
}

export interface Heartbeat {
  readonly workerId: string;
  readonly incarnation: number;
  /** The heartbeat's sequence number. It increases with each heartbeat, and starts over when the worker restarts. */
  readonly sequence: number;
  readonly load?: WorkerLoad;
}

/** The load that a worker reports for its host. */
export interface WorkerLoad {
  readonly running: number;
  readonly loadPerProcessor: number;
  readonly freeMemoryBytes: number;
  /** Maps the name of a launcher's pod template to its problems. Absent if no template has a problem. */
  readonly templateProblems?: Readonly<Record<string, string>>;
}

/** What the leader knows about a worker from its heartbeats. This is not stored in the log. */
export interface WorkerHeard {
  readonly workerId: string;
  readonly heardAgoMs: number;
  /** True if the worker sent a heartbeat recently enough to be assigned new attempts. */
  readonly eligible: boolean;
  readonly load: WorkerLoad | undefined;
}

export function workerHeardToWire({ workerId, heardAgoMs, eligible, load }: WorkerHeard): WireWorkerHeardInput {
  return { workerId, heardAgoMs: Math.round(heardAgoMs), eligible, load };
}

/** Reads what the leader knows about a worker from its heartbeats. Invalid load figures are dropped, not rejected. */
export function workerHeardFromWire({ workerId, heardAgoMs, eligible, load }: WireWorkerHeard): WorkerHeard {
  const ago = unsignedFromWire(heardAgoMs, 'heard_ago_ms');
  return { workerId, heardAgoMs: ago, eligible, load: loadFromWire(load) };
}

function loadFromWire(wire: WireWorkerLoad | null | undefined): WorkerLoad | undefined {
  if (!wire) return undefined;
  const { running, loadPerProcessor } = wire;
  const freeMemoryBytes = Number(wire.freeMemoryBytes);
  const isSensible =
    Number.isFinite(loadPerProcessor) && loadPerProcessor >= 0 && Number.isSafeInteger(freeMemoryBytes);
  if (!isSensible) return undefined;
  const load = { running, loadPerProcessor, freeMemoryBytes };
  const hasProblems = Object.keys(wire.templateProblems).length > 0;
  return hasProblems ? { ...load, templateProblems: templateProblemsFromWire(wire.templateProblems) } : load;
}
