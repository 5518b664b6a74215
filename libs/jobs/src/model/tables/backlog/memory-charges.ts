// What the state takes from a coordinator's memory limit, beyond the charges of the backlog's budget. Like those
// charges, these figures are computed from the state alone. Changing one needs a new feature level.
import type { JobSpec, Step } from '../../records/jobs/job.js';
import { JOB_ID_LENGTH } from '../../records/jobs/job-id.js';
import { DEFAULT_KEEP_RUNS } from '../../records/schedules/kept-runs.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { payloadOf } from '../../storage/payloads.js';
import type { ScheduleRules } from '../../records/schedules/schedule.js';
import { isParent } from '../../records/jobs/is-parent.js';
import {
  attemptCharge,
  attemptsCharge,
  HEAP_WEIGHT,
  journalCharge,
  specCharge,
  valueBytes,
} from '../../storage/charges.js';

/** A schedule and its ledger on the heap, without the schedule's job. */
const SCHEDULE_BYTES = 2_000;
/** A value's columns, indexes and share of a block, outside the heap. */
const VALUE_BYTES = 160;
/** The list of a kept run's values on the heap. Its hashes are outside the heap. */
export const RUN_VALUES_BYTES = 600;
/** The revisions of the 36 months of a schedule that is waited for. */
export const DAY_REVISIONS_BYTES = 12_000;
/** The limits and pauses of one limit key on the heap. */
export const KEY_SETTINGS_BYTES = 800;
const HASH_BYTES = 32;
/** The room that a running attempt sets aside for its report, which is more than two full tails of output. */
export const REPORT_RESERVE_BYTES = 64 * 1024;

/**
 * The reports of a packed job count this many times. Every retry changes such a job, so a single checkpoint may have to
 * hold copies of them all.
 */
const REWRITE_WEIGHT = 2;

/** Matches a character that takes more than one byte in JSON. */
const WIDE_CHARACTER = /[^ !#-[\]-~]/;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const LINE_FEED = 0x0a;

const surchargesOfSteps = new WeakMap<readonly Step[], number>();

/** Whether the job stays on the JavaScript heap while it waits. Any other job is packed (ADR 0037). */
export function staysOnHeap({ part, parts }: JobEntry): boolean {
  return part !== undefined || parts !== undefined;
}

/** Returns what a job's texts take beyond the one byte per character that the budget charges for them. */
export function textSurcharge(spec: JobSpec): number {
  const { task, labels, workerLabels, placementKey, limitKey, uniqueKey, constraints, inputs, onFailure } = spec;
  let own = task.kind === 'workflow' ? stepsSurcharge(task.steps) : extraBytes(task, payloadOf(spec));
  own += extraBytes(labels, '') + extraBytes(workerLabels, '');
  if (placementKey !== '') own += extraBytes(placementKey, '');
  if (limitKey !== undefined) own += extraBytes(limitKey, '');
  if (uniqueKey !== undefined) own += extraBytes(uniqueKey, '');
  if (spec.alias !== undefined) own += extraBytes(spec.alias, '');
  if (spec.description !== undefined) own += extraBytes(spec.description, '');
  if (constraints !== undefined) own += extraBytes(constraints, '');
  if (inputs !== undefined) own += extraBytes(inputs, '');
  return (isParent(spec) ? HEAP_WEIGHT * own : own) + (onFailure === undefined ? 0 : textSurcharge(onFailure));
}

/** Returns the charge of a job's finished attempts and journal. A character of a message may take three bytes. */
export function reportsCharge(job: JobEntry): number {
  let bytes = journalCharge(job.journal);
  for (const { end } of job.attempts) if (end !== undefined) bytes += attemptCharge(end) + 2 * end.message.length;
  return (staysOnHeap(job) ? HEAP_WEIGHT : REWRITE_WEIGHT) * bytes;
}

/** Returns what a job takes only while it runs: room for the attempt's report, and its unpacked payload and reports. */
export function runningCharge(job: JobEntry): number {
  if (job.activeAttempt === undefined) return 0;
  return REPORT_RESERVE_BYTES + 2 * payloadOf(job.spec).length + (staysOnHeap(job) ? 0 : attemptsCharge(job));
}

export function scheduleCharge(
  job: JobSpec,
  rules: Pick<ScheduleRules, 'params' | 'keepRuns' | 'description'>,
): number {
  // About half of a workflow's charge is for its child jobs, which a schedule doesn't hold.
  const bytes = specCharge(job) + textSurcharge(job);
  const ofJob = isParent(job) ? Math.ceil(bytes / 2) : HEAP_WEIGHT * bytes;
  const ofRuns = JOB_ID_LENGTH * (rules.keepRuns ?? DEFAULT_KEEP_RUNS);
  const ofDescription = valueBytes(rules.description) + extraBytes(rules.description, '');
  return ofJob + HEAP_WEIGHT * (SCHEDULE_BYTES + ofRuns + valueBytes(rules.params) + ofDescription);
}

/** Returns the charge of bundles with this size, which are kept on the heap. */
export function bundlesCharge(sizeBytes: number): number {
  return HEAP_WEIGHT * sizeBytes;
}

/** Returns the charge of the records of `count` values, and of the `hashCount` hashes that kept runs hold. */
export function valuesCharge(count: number, hashCount: number): number {
  return count * VALUE_BYTES + hashCount * HASH_BYTES;
}

/** The result is cached, because the runs of a schedule share one list, which may have thousands of steps. */
function stepsSurcharge(steps: readonly Step[]): number {
  let bytes = surchargesOfSteps.get(steps);
  if (bytes === undefined) {
    bytes = extraBytes(steps, '');
    surchargesOfSteps.set(steps, bytes);
  }
  return bytes;
}

/** Adds up the extra bytes of the texts in a value. The text `base64` has none, and is not searched. */
function extraBytes(value: unknown, base64: string): number {
  if (typeof value === 'string') return value === base64 || !WIDE_CHARACTER.test(value) ? 0 : extraTextBytes(value);
  if (typeof value !== 'object' || value === null) return 0;
  let bytes = 0;
  // This runs for every submitted job, and `Object.values` would take several times as long.
  for (const name in value) bytes += extraBytes(value[name as keyof typeof value], base64);
  return bytes;
}

/**
 * Returns the larger of what a text takes extra as JSON in UTF-8, and on the heap. There, one character beyond Latin-1
 * doubles the size of the whole text.
 */
function extraTextBytes(text: string): number {
  let inJson = 0;
  let onHeap = 0;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code > 0xff) onHeap = text.length;
    if (code >= 0x800) inJson += 2;
    else if (code >= 0x80 || code === QUOTE || code === BACKSLASH || code === LINE_FEED) inJson += 1;
    else if (code < 0x20) inJson += 5;
  }
  return Math.max(inJson, onHeap);
}
