import { isJson } from '@synod/jobs';
import type { JobSpec, SignalJob, WaitTask } from '@synod/jobs';
import { DELAY_MAX_MS, RESULT_MAX_BYTES, STEP_NAME_MAX_CHARACTERS } from '@synod/wire';
import type { WireSignalJobRequest } from '@synod/wire';
import { checkOptions } from '../specs/option-rules.js';
import { integer, messageReader, orNone, span, text } from '../validation/reader.js';
import { IDEMPOTENCY_KEY_RULE, JOB_ID_RULE, SCHEDULE_ID_RULE, SUBMITTER_RULE } from '../validation/rules.js';
import { shown, Violations } from '../validation/violations.js';

export const SIGNAL_NAME_PATTERN = /^[\w-]{1,64}$/;
const PROMPT_RULE = { maxCharacters: 1_000 };
/** A workflow stores the reasons of all of its signals, so they are kept short. */
const SIGNAL_REASON_RULE = { maxCharacters: 500 };

/** The id of a job may be followed by a dot and the name of a signal, which is limited like the name of a step. */
const SIGNAL_TARGET_RULE = { ...JOB_ID_RULE, maxCharacters: JOB_ID_RULE.maxCharacters + 1 + STEP_NAME_MAX_CHARACTERS };

const MAX_DAYS_BEFORE = 366;

export const readWaitTask = messageReader<WaitTask>('WaitTask', {
  kind: () => 'wait',
  prompt: text(PROMPT_RULE),
  timeoutMs: span(DELAY_MAX_MS),
  schedule: orNone(text({ ...SCHEDULE_ID_RULE, required: false })),
  daysBefore: orNone(integer({ min: 0, max: MAX_DAYS_BEFORE })),
  throughDaysBefore: orNone(integer({ min: 0, max: MAX_DAYS_BEFORE })),
});

/** Rejects the settings of a `wait` step that need a worker. `isLoop` is true for a `forEach` step. */
export function checkWait(spec: JobSpec, isLoop: boolean, prefix: string, violations: Violations): void {
  if (spec.task.kind === 'wait') checkAwaitedSchedule(spec.task, prefix, violations);
  if (isLoop) violations.add(prefix, 'wait', 'is given together with forEach: wait once, and loop in the next step');
  checkOptions('wait', spec, prefix, violations);
}

function checkAwaitedSchedule(
  { schedule, daysBefore, throughDaysBefore, prompt }: WaitTask,
  prefix: string,
  violations: Violations,
): void {
  if (schedule === undefined && (daysBefore ?? throughDaysBefore) !== undefined) {
    violations.add(prefix, 'wait.days_before', 'is given without schedule: name the schedule to wait for');
  }
  if (throughDaysBefore !== undefined && throughDaysBefore <= (daysBefore ?? 0)) {
    const advice = `must be greater than days_before, which is ${daysBefore ?? 0}: leave it out to wait for one day`;
    violations.add(prefix, 'wait.through_days_before', advice);
  }
  if (schedule !== undefined && prompt !== '') {
    violations.add(prefix, 'wait.prompt', 'is given together with schedule: ask for the approval in a step of its own');
  }
}

/** A valid SignalJob request. `jobId` names the step, or the job and its signal, as the caller wrote it. */
export interface SignalRequest extends Pick<SignalJob, 'jobId' | 'rejected' | 'data' | 'reason' | 'sender'> {
  /** Empty if the request has no key. */
  readonly idempotencyKey: string;
}

/** Validates a SignalJob request. Throws `invalidRequest`. */
export function signalRequestFromWire(request: WireSignalJobRequest): SignalRequest {
  const violations = new Violations();
  const read = {
    jobId: violations.text('', 'job_id', request.jobId, SIGNAL_TARGET_RULE),
    rejected: request.reject,
    data: readJsonData(request.data, violations),
    reason: violations.text('', 'reason', request.reason, SIGNAL_REASON_RULE),
    sender: violations.text('', 'sender', request.sender, SUBMITTER_RULE),
    idempotencyKey: violations.text('', 'idempotency_key', request.idempotencyKey, IDEMPOTENCY_KEY_RULE),
  };
  violations.throwIfAny();
  return read;
}

/** Throws `invalidRequest` unless a handler could wait for a signal with this name. */
export function checkSignalName(name: string): void {
  if (SIGNAL_NAME_PATTERN.test(name)) return;
  const violations = new Violations();
  violations.add(
    '',
    'job_id',
    `must end in a signal's name of 1 to 64 ASCII letters, digits, "_" and "-", not ${shown(name)}`,
  );
  violations.throwIfAny();
}

/** Validates the data of a signal or a message, which is JSON text or empty. */
export function readJsonData(data: string, violations: Violations, maxBytes = RESULT_MAX_BYTES): string {
  const sizeBytes = Buffer.byteLength(data);
  if (sizeBytes > maxBytes) {
    const most = `at most ${maxBytes} are allowed: keep large data in a store, and pass its address`;
    violations.add('', 'data', `takes ${sizeBytes} bytes; ${most}`);
  } else if (data !== '' && !isJson(data)) {
    violations.add('', 'data', `must be JSON, such as {"replicas": 3} or "text" in double quotes, not ${shown(data)}`);
  }
  return data.trim();
}
