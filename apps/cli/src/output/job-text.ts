import { basename } from 'node:path';
import type { Attempt, Job, JobSpec, ProgressMark } from '@synod/client';
import { formatDuration } from '@synod/config';
import { taskName } from '@synod/wire';
import { isSuspension, phaseText, stoppingPhaseOf } from '@synod/wire/display';
import { shellWord } from '../text/shell-word.js';
import { awaitedRunLines } from './awaited-run-text.js';
import { childJobLines, stateOf } from './child-jobs-text.js';
import { cleanUpLines, overtakenLines, stoppingText } from './clean-up-text.js';
import { paintState, type Paint } from './colours.js';
import { containerLines } from './container-text.js';
import { descriptionLines } from './description-text.js';
import { failureTail, outputTail, type OutputTail } from './failure-tail.js';
import { fetchLines } from './fetch-text.js';
import { filesLines } from './files-text.js';
import { dataLines } from './job-data-text.js';
import { journalText } from './journal-text.js';
import { keepText } from './keep-text.js';
import { mailboxText } from './message-text.js';
import { inputLines } from './parameter-text.js';
import { isPolling, pollLines, withoutRepeatedChecks } from './poll-text.js';
import { secretLines } from './secret-text.js';
import { awaitsOnlySignals, promptText, signalLines } from './signal-text.js';
import { callerAndWaitLines, suspensionTag } from './suspension-text.js';
import { duration, localTime } from './times.js';

/** Formats a task in one line: the command as it would be typed, the HTTP request, or the job's name and handler. */
export function taskText(spec: JobSpec): string {
  if (spec.workflow !== undefined) return `workflow ${spec.labels?.['name'] ?? ''}`.trim();
  if (spec.wait?.schedule) return `wait for the schedule ${spec.wait.schedule}`;
  if (spec.wait !== undefined) return `wait${promptText(spec.wait)}`;
  if (spec.http !== undefined) return `${spec.http.method ?? 'GET'} ${spec.http.url}`;
  if (spec.handler !== undefined) return handlerText(spec.handler.handler, spec.labels?.['name']);
  const { command, script, image, args = [] } = spec.exec;
  if (script !== undefined) return `script ${[script.trim(), ...args].map(shellWord).join(' ')}`;
  if (command === '' && image !== undefined) return `image ${[image, ...args].map(shellWord).join(' ')}`;
  return importedCommand(spec) ?? [command, ...args].map(shellWord).join(' ');
}

function handlerText(handler: string, name: string | undefined): string {
  const text = taskName(handler, name);
  return text === handler ? `handler ${handler}` : text;
}

/**
 * Like {@link taskText}, but prefixes a workflow or array with how many of its child jobs succeeded or were skipped. If
 * none of its child jobs can start, the text also says why. A job that is being stopped, polls or is suspended
 * is marked too.
 */
export function taskWithProgress(job: Job): string {
  const { jobId, spec, parts } = job;
  const stopping = stoppingPhaseOf(job);
  if (stopping !== undefined) return `[${phaseText(stopping)}] ${taskText(spec)}`;
  if (isPolling(job)) return `[polling] ${taskText(spec)}`;
  const suspension = suspensionTag(job);
  if (suspension !== undefined) return `[${suspension}] ${taskText(spec)}`;
  if (parts === undefined) return taskText(spec);
  const progress = `${parts.succeeded + parts.skipped}/${parts.size}`;
  if (!parts.pendingReason) return `[${progress}] ${taskText(spec)}`;
  return `[${progress}, pending] ${taskText(spec)} (${parts.pendingReason.replace(`${jobId}.`, '')})`;
}

/** For a job imported from a crontab, returns the original command without the shell wrapper that the import added. */
function importedCommand({ labels, exec }: JobSpec): string | undefined {
  return labels?.['source'] === 'crontab' && exec?.args?.[0] === '-c' ? exec.args.at(-1) : undefined;
}

/**
 * Returns a short text that says where a job came from. It is the first of these that is known: the schedule's id, the
 * job file's name, the authenticated caller (`principal`), and the submitter's name. Empty if none is known.
 */
export function originText({ scheduleId, file, submitter, principal }: Job): string {
  return scheduleId || basename(file) || principal || submitter;
}

/** Formats a job and its attempts for `job show`. `repairs` says what to do about an outdated run. */
export function jobText(
  job: Job,
  paint: Paint,
  progress?: ProgressMark,
  warning?: string,
  repairs: readonly string[] = [],
): string {
  const { spec } = job;
  const labels = Object.entries(spec.labels ?? {}).map(([key, value]) => `${key}=${value}`);
  const lines: [string, string][] = [
    ['job', job.jobId],
    ...descriptionLines(spec.description),
    ['state', paintState(paint, stateOf(job)) + stoppingText(job) + stalledText(job) + outdatedMark(job, paint)],
    ...outdatedLines(job),
    ...repairs.map((advice): [string, string] => ['repair', advice]),
    ...notCountedLines(job),
    ...lostFilesLines(job),
    ...expectedErrorLines(job),
    ['task', taskText(spec)],
    ...containerLines(spec),
    ...filesLines(spec),
    ...fetchLines(spec),
    ...inputLines(job),
    ...secretLines(spec),
    ...childJobLines(job),
    ...awaitedRunLines(job),
    ...signalLines(job),
    ...callerAndWaitLines(job),
    ...cleanUpLines(job),
    ...overtakenLines(job),
    ...replacementLines(job),
    ['queue', spec.queue ?? ''],
    ...originLines(job),
    ['submitted', localTime(job.submittedAtMs)],
    ...runLines(job),
    ['finished', localTime(job.finishedAtMs)],
    ['took', duration(job.submittedAtMs, job.finishedAtMs)],
  ];
  const wait = waitText(job);
  if (wait !== undefined) lines.push(['waits for', wait]);
  lines.push(...pollLines(job));
  const snoozes = (job.snoozedAttempts ?? 0) - (job.pollChecks ?? 0);
  // The count includes the attempts that ended in a durable wait, which the journal shows.
  if (snoozes > 0 && job.journal === undefined) lines.push(['snoozes', String(snoozes)]);
  if (job.journal?.restarts) lines.push(['restarts', String(job.journal.restarts)]);
  const patches = Object.entries(job.journal?.patches ?? {}).map(([name, isPatched]) => `${name}=${isPatched}`);
  if (patches.length > 0) lines.push(['patched', patches.join(', ')]);
  if (spec.limitKey) lines.push(['limit key', spec.limitKey]);
  if (spec.uniqueKey !== undefined) lines.push(['unique key', spec.uniqueKey]);
  if (spec.limitKeyFrom) lines.push(['key from', spec.limitKeyFrom]);
  if (spec.alias) lines.push(['alias', spec.alias]);
  if (spec.uniqueForMs) lines.push(['unique for', `${formatDuration(spec.uniqueForMs)} after the job's end`]);
  if (spec.keep) lines.push(['keep', keepText(spec.keep)]);
  if (job.removed) lines.push(['removed', 'the job is no longer kept, and will soon be unknown']);
  if (spec.consumer) lines.push(['consumer', 'passes on the unread messages for its key']);
  if (spec.priority !== undefined) lines.push(['priority', String(spec.priority)]);
  if (labels.length > 0) lines.push(['labels', labels.join(', ')]);
  if (job.cancelReason !== '')
    lines.push([job.parent === undefined && !job.cleanUp?.failure ? 'cancelled' : 'reason', job.cancelReason]);
  if (job.attemptsNotKept) lines.push(['attempts', 'no longer kept; see the history in synod cluster status']);
  lines.push(...dataLines(job, progress));
  if (warning !== undefined) lines.push(['warning', warning]);
  const text = lines.map(fieldText).join('');
  return (
    text +
    journalText(job, paint) +
    mailboxText(job) +
    withoutRepeatedChecks(job)
      .map((attempt) => attemptText(job, attempt, paint))
      .join('') +
    tailText(shownTail(job))
  );
}

/** The output of a check is shown too, because a program that crashes often exits with the status of "not yet". */
function shownTail(job: Job): OutputTail | undefined {
  const last = job.attempts.at(-1);
  return isPolling(job) && last !== undefined ? outputTail(last) : failureTail(last);
}

/** Returns the text that follows the state of an outdated run. */
export function outdatedMark({ outdated }: Job, paint: Paint): string {
  if (outdated === undefined) return '';
  return outdated.replaced ? ', replaced' : `, ${paint('yellow', 'outdated')}`;
}

function outdatedLines({ outdated }: Job): [string, string][] {
  if (outdated === undefined) return [];
  return [['outdated', outdated.message + (outdated.replaced ? '; a later run has replaced this one' : '')]];
}

function lostFilesLines({ filesNotKept }: Job): [string, string][] {
  if (!filesNotKept) return [];
  return [
    [
      'note',
      "it can't be retried, because its files have expired or were displaced by newer uploads: submit it again with its files",
    ],
  ];
}

function expectedErrorLines({ expectedError }: Job): [string, string][] {
  if (!expectedError) return [];
  return [['note', 'this error is expected, so no alert or redrive follows']];
}

function notCountedLines({ notCounted }: Job): [string, string][] {
  return notCounted === undefined ? [] : [['note', `it doesn't count for its day: ${notCounted}`]];
}

function stalledText(job: Job): string {
  if (awaitsOnlySignals(job)) return ', waiting for a signal';
  if (job.parts?.turn) return job.parts.turn === 'wanted' ? ', waiting for its turn' : ', waiting for another run';
  return job.parts?.pendingReason ? ', but no child job can start' : '';
}

const NAME_WIDTH = 12;

/** Formats a name and its value. Further lines of the value are aligned with its first. */
function fieldText([name, value]: readonly [string, string]): string {
  return `${`${name}: `.padEnd(NAME_WIDTH)}${value.replaceAll('\n', `\n${' '.repeat(NAME_WIDTH)}`)}\n`;
}

/** Formats the last attempt of the child job that explains the failure of a workflow or an array. */
export function failedChildText(name: string, job: Job, paint: Paint): string {
  const attempt = job.attempts.at(-1);
  if (attempt === undefined) return `${name}: ${paintState(paint, job.state)}\n  ${job.cancelReason}\n`;
  return `${name}, ${attemptText(job, attempt, paint)}${tailText(outputTail(attempt))}`;
}

function tailText(words: OutputTail | undefined): string {
  return words === undefined
    ? ''
    : `  the end of its ${words.stream}:\n${words.lines.map((line) => `    ${line}\n`).join('')}`;
}

/**
 * Says when a workflow, an array or a job with durable steps started, and how long it ran. Other jobs show these times
 * with their attempts.
 */
function runLines({ parts, journal, startedAtMs, durationMs }: Job): [string, string][] {
  if ((parts === undefined && journal === undefined) || startedAtMs === undefined) return [];
  const started: [string, string] = ['started', localTime(startedAtMs)];
  return durationMs === undefined ? [started] : [started, ['duration', duration(0, durationMs)]];
}

function originLines(job: Job): [string, string][] {
  const { scheduleId, nominalMs } = job;
  const schedule: [string, string] = ['schedule', `${scheduleId}, for ${localTime(nominalMs)}`];
  // An onFailure job is not a run of the schedule, but has the nominal time of the run that failed.
  const timeAlone: [string, string][] = nominalMs === undefined ? [] : [['for', localTime(nominalMs)]];
  return [...(scheduleId === '' ? timeAlone : [schedule]), ...sourceLines(job)];
}

/** Returns the lines that show who submitted a job or defined a schedule, and from which file. */
export function sourceLines({ principal, submitter, file }: Pick<Job, 'principal' | 'submitter' | 'file'>) {
  const who = [principal, submitter].filter((it) => it !== '').join(', ');
  const lines: [string, string][] = [
    ['from', who],
    ['file', file],
  ];
  return lines.filter(([, value]) => value !== '');
}

/** Says what a job waits for. A durable wait, or a wait for a signal or a run, has lines of its own. */
function waitText({ spec, waitReason, waitsUntilMs, failedAttempts }: Job): string | undefined {
  if (waitReason === undefined || waitReason === 'signal' || waitReason === 'scheduleRun') return undefined;
  if (waitReason === 'sleep' || waitReason === 'call' || waitReason === 'select') return undefined;
  if (waitReason === 'message' || waitReason === 'stepBackOff') return undefined;
  if (waitReason === 'overlap') return 'earlier jobs of its schedule';
  if (waitReason === 'valueStore') return 'the value store, which is unavailable or full';
  if (waitReason === 'stepFull') return 'a free place in its step';
  if (waitReason === 'caller') return 'its retried caller to start';
  if (waitReason === 'uniqueKey') return 'the started job with its unique key';
  const texts = {
    delay: 'its time',
    stoppedHandler: 'a stopped handler that is still running',
    backOff: `next try, after ${failedAttempts} failed`,
    snooze: spec.poll === undefined ? 'the end of its snooze' : 'its next check',
  };
  return `${texts[waitReason]}, until ${localTime(waitsUntilMs)}`;
}

function attemptText(job: Job, attempt: Attempt, paint: Paint): string {
  const state = isSuspension(job, attempt) ? 'suspended' : attempt.state;
  const exit = attempt.signal !== '' ? `, ended by ${attempt.signal}` : exitText(attempt.exitCode);
  const times = `${localTime(attempt.startedAtMs ?? attempt.assignedAtMs)}, ${duration(attempt.startedAtMs, attempt.finishedAtMs)}`;
  const message = attempt.message === '' ? '' : `\n  ${attempt.message}`;
  const image = attempt.imageDigest === '' ? '' : `\n  image ${attempt.imageDigest}`;
  return `attempt ${attempt.attempt}: ${paintState(paint, state)}${exit} on ${attempt.workerId} (${times}; token ${attempt.fencingToken})${image}${podText(attempt)}${message}\n`;
}

function podText({ pod, workerId, finishedAtMs }: Attempt): string {
  if (pod === undefined || pod.name === '') return '';
  const isAwaited = workerId !== pod.name && finishedAtMs === undefined;
  const wait = pod.quota ? `waits for the quota ${pod.quota.name}` : `must start by ${localTime(pod.startByMs)}`;
  return `\n  pod ${pod.name}${isAwaited ? ` (${wait})` : ''}${pod.status === '' ? '' : `: ${pod.status}`}`;
}

function exitText(exitCode: number | undefined): string {
  return exitCode === undefined ? '' : `, exit ${exitCode}`;
}

function replacementLines({ replacedBy }: Job): [string, string][] {
  return replacedBy === undefined ? [] : [['replaced', `by ${replacedBy}, in a retry`]];
}
