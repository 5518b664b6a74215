import { unreachable } from '@synod/base';
import type { AttemptEnd, JobRecord, JobSpec, RunInputs, RunTimes, Task } from '@synod/jobs';
import {
  allStepsOf,
  childName,
  countAllowedFailures,
  hasFailedAsExpected,
  inputsOf,
  runTimesOf,
  scheduleIdOf,
  withoutSecrets,
} from '@synod/jobs';
import { messageBytes, REPLY_ITEM_MAX_BYTES } from '@synod/wire';
import type { WireJobInput, WireOutdatedInput, WireStepStatusInput } from '@synod/wire';
import { attemptToWire } from '../workers/attempts.js';
import { jobStates, waitReasons } from '../enums.js';
import { jobSpecToWire } from '../specs/job-spec.js';
import { cleanUpToWire, journalSummary, journalToWire } from '../durable-steps/journals.js';
import type { ShownJournal } from '../durable-steps/journals.js';
import { childrenToWire } from '../workflows/child-jobs.js';
import { fitsReply, withoutSteps } from './reply-sizes.js';
import { awaitedRunToWire } from '../schedules/awaited-runs.js';

/** A job's record, or what stands for a child job that has none. */
export type ShownJob = JobRecord & {
  readonly journal?: ShownJournal;
  readonly skipped?: true;
  readonly attemptsNotKept?: true;
  readonly markedSucceeded?: true;
  /** Set in the summary of a job with a journal, which lacks the attempts and entries that its times come from. */
  readonly runTimes?: RunTimes;
  /** Added by the reader of a run, because it depends on the state of the cluster and on the caller. */
  readonly outdated?: WireOutdatedInput;
  /** Why a run doesn't count for its day. Added by its reader too. */
  readonly notCounted?: string;
  /** A child job's item and its name for people. Added by its reader, who has its parents. */
  readonly item?: string;
  readonly displayName?: string;
};

/**
 * Converts a job for API responses, with its secrets masked. A workflow that would not fit a reply loses the specs of
 * its steps, and if that is not enough, the long texts of their states. The job `ID.NAME` has both in full.
 */
export function jobToWire(record: ShownJob): WireJobInput {
  const whole = convertJob(record, shownSpec(record.spec));
  if (record.spec.task.kind !== 'workflow' || fits(whole)) return whole;
  const brief = { ...whole, spec: jobSpecToWire(withoutSecrets(withoutSteps(record.spec))) };
  if (fits(brief)) return brief;
  return { ...brief, parts: { ...brief.parts, steps: brief.parts?.steps?.map(withShortTexts) } };
}

function fits(job: WireJobInput): boolean {
  return messageBytes('Job', job) <= REPLY_ITEM_MAX_BYTES;
}

/** With texts of this length, the states of 10,000 steps fit a reply beside 3 MiB of names and dependencies. */
const MAX_SHORT_TEXT_CHARACTERS = 24;

function withShortTexts(step: WireStepStatusInput): WireStepStatusInput {
  const short = (text = ''): string => truncated(text, MAX_SHORT_TEXT_CHARACTERS);
  const { reason, awaitedSignal, signal } = step;
  return {
    ...step,
    reason: short(reason),
    description: undefined,
    awaitedRun: step.awaitedRun && { ...step.awaitedRun, result: undefined },
    // The warning about an allowed failure repeats the reason.
    warning: step.allowedFailures === undefined ? step.warning : short(step.warning),
    awaitedSignal: awaitedSignal && { ...awaitedSignal, prompt: short(awaitedSignal.prompt) },
    signal: signal && { ...signal, reason: short(signal.reason), sender: short(signal.sender) },
  };
}

function convertJob(record: ShownJob, spec: JobSpec): WireJobInput {
  const wire: WireJobInput = {
    jobId: record.jobId,
    spec: jobSpecToWire(withoutSecrets(spec)),
    state: jobStates.toWire[record.state],
    revision: record.revision,
    submittedAtMs: record.submittedAtMs,
    cancelRequested: record.cancelRequested,
    cancelReason: record.cancelReason,
    lostAttempts: record.lostAttempts,
    drainedAttempts: record.drainedAttempts,
    principal: record.principal,
    attempts: record.attempts.map(attemptToWire),
  };
  if (record.failedAttempts !== undefined) wire.failedAttempts = record.failedAttempts;
  if (record.snoozedAttempts !== undefined) wire.snoozedAttempts = record.snoozedAttempts;
  if (record.polling !== undefined) {
    wire.pollChecks = record.polling.checks;
    wire.pollDeadlineMs = record.polling.deadlineMs;
  }
  if (record.waitReason !== undefined) wire.waitReason = waitReasons.toWire[record.waitReason];
  if (record.waitsUntilMs !== undefined) wire.waitsUntilMs = record.waitsUntilMs;
  if (record.retriedAtMs !== undefined) wire.retriedAtMs = record.retriedAtMs;
  if (record.finishedAtMs !== undefined) wire.finishedAtMs = record.finishedAtMs;
  if (record.signal !== undefined) wire.signal = record.signal;
  const journal = journalToWire(record);
  if (journal !== undefined) wire.journal = journal;
  if (record.journal?.cleanUp !== undefined) wire.cleanUp = cleanUpToWire(record.journal.cleanUp);
  if (record.overtakenBy !== undefined) wire.overtakenBy = record.overtakenBy;
  if (record.calledBy !== undefined) {
    const { jobId, name, index } = record.calledBy;
    wire.calledBy = { jobId, name, index };
  }
  const { startedAtMs, durationMs } = record.runTimes ?? runTimesOf(record);
  if (startedAtMs !== undefined) wire.startedAtMs = startedAtMs;
  if (durationMs !== undefined) wire.durationMs = durationMs;
  // A child job has inputs only if its reader has added those of its run.
  const inputs = record.part === undefined ? inputsOf(record) : record.spec.inputs;
  if (inputs?.date !== undefined) wire.date = inputs.date;
  if (inputs?.schedule !== undefined) wire.nominalMs = inputs.schedule.nominalMs;
  const scheduleId = scheduleIdOf(record);
  if (scheduleId !== undefined) wire.scheduleId = scheduleId;
  if (record.outdated !== undefined) wire.outdated = record.outdated;
  if (record.notCounted !== undefined) wire.notCounted = record.notCounted;
  if (hasFailedAsExpected(record)) wire.expectedError = true;
  if (record.attemptsNotKept) wire.attemptsNotKept = true;
  if (record.item !== undefined) wire.item = record.item;
  if (record.displayName !== undefined) wire.displayName = record.displayName;
  if (record.markedSucceeded) wire.markedSucceeded = true;
  const { part, parts, skipped } = record;
  const { task, array } = record.spec;
  if (part !== undefined) Object.assign(wire, { parent: part.parent, part: childName(part), skipped });
  if (part?.awaited !== undefined)
    wire.awaitedRun = awaitedRunToWire(part.awaited, record.state !== 'waiting', record.signal?.data);
  // A summary has no steps, and is still that of a workflow.
  const steps = task.kind === 'workflow' && array === undefined ? task.steps : undefined;
  if (parts !== undefined) wire.parts = childrenToWire(parts, steps, record.spec.inputs);
  const allowedFailures = countAllowedFailures(record);
  if (allowedFailures > 0) wire.parts = { ...wire.parts, allowedFailures };
  return Object.assign(wire, originToWire(record));
}

/**
 * A workflow with more steps than this, at all levels, is returned without its step specs, because serializing them on every read would
 * block the coordinator. The job's `parts` field still lists every step, and clients can fetch one step's spec as the
 * job `ID.NAME`.
 */
const MAX_SHOWN_STEPS = 1_000;

function shownSpec(spec: JobSpec): JobSpec {
  if (spec.task.kind !== 'workflow') return spec;
  const shown = allStepsOf(spec).length > MAX_SHOWN_STEPS ? { ...spec, task: { ...spec.task, steps: [] } } : spec;
  return fitsReply(shown) ? shown : withoutSteps(spec);
}

/**
 * Converts where a job came from to the fields of the API's job and event messages: either its schedule and scheduled
 * time, or its submitter and job file.
 */
export function originToWire({ firing, source }: Pick<JobRecord, 'firing' | 'source'>): WireOrigin {
  return {
    ...(firing === undefined ? {} : { scheduleId: firing.scheduleId, nominalMs: firing.nominalMs }),
    ...source,
  };
}

type WireOrigin = Pick<WireJobInput, 'scheduleId' | 'nominalMs' | 'submitter' | 'file'>;

/** A job summary truncates a command's arguments to this length, since a table can't show more. */
const MAX_SUMMARY_CHARACTERS = 1_000;
/** A job summary keeps enough of the parameters to tell the runs of one job apart. */
const MAX_SUMMARY_PARAMETERS = 8;
const MAX_SUMMARY_VALUE_CHARACTERS = 100;

/** Reduces a job to what a table shows: only the last attempt, and no payloads, output or environment. */
export function summaryOf(record: ShownJob): ShownJob {
  const { onFailure: _, inputs, ...spec } = record.spec;
  const attempts = record.attempts
    .slice(-1)
    .map((attempt) => ({ ...attempt, end: attempt.end && endSummary(attempt.end) }));
  const signal = record.signal && { signal: { ...record.signal, data: '' } };
  // The record may be a summary already.
  const runTimes = record.runTimes ?? runTimesOf(record);
  const journal = record.journal && { journal: journalSummary(record.journal), runTimes };
  const shownInputs = inputs && { inputs: inputsSummary(inputs) };
  return {
    ...record,
    spec: { ...spec, task: taskSummary(spec.task), ...shownInputs },
    attempts,
    ...signal,
    ...journal,
  };
}

function endSummary({
  resultRef: _resultRef,
  outputs: _outputs,
  progressValue: _value,
  ...end
}: AttemptEnd): AttemptEnd {
  return { ...end, result: '', stdoutTail: '', stderrTail: '' };
}

function inputsSummary({ params, webhook: _, ...others }: RunInputs): RunInputs {
  if (params === undefined) return others;
  const shown = params
    .slice(0, MAX_SUMMARY_PARAMETERS)
    .map(({ name, type, value }) => ({ name, type, value: truncated(value, MAX_SUMMARY_VALUE_CHARACTERS) }));
  return { ...others, params: shown };
}

/** Cuts a text without splitting a surrogate pair, whose half would not be valid UTF-8 in a response. */
function truncated(text: string, maxLength: number): string {
  return text.length > maxLength ? `${text.slice(0, maxLength).replace(/[\ud800-\udbff]$/, '')}…` : text;
}

function taskSummary(task: Task): Task {
  switch (task.kind) {
    case 'exec':
      return { ...task, args: cut(task.args), env: {}, stdin: '' };
    case 'http':
      return { ...task, headers: {}, body: '' };
    case 'handler': {
      const { payloadRef: _, ...handler } = task;
      return { ...handler, payload: '' };
    }
    case 'wait':
      return task;
    case 'workflow':
      return { kind: task.kind, steps: [], ...(task.result !== undefined && { result: task.result }) };
    default:
      return unreachable(task);
  }
}

function cut(words: readonly string[]): readonly string[] {
  let left = MAX_SUMMARY_CHARACTERS;
  const kept: string[] = [];
  for (const word of words) {
    if (left <= 0) break;
    kept.push(truncated(word, left));
    left -= word.length;
  }
  return kept;
}
