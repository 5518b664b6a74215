import type { ScheduleSpec } from '../api/types.js';
import { durationField, parseDuration } from '../text/durations.js';
import { shellLineOf, taskOf } from '../text/jobs.js';
import { ownZone } from '../text/time-zone.js';

export type ScheduleForm = Readonly<Record<keyof ReturnType<typeof formOf>, string>>;

/** The editor's field values for a schedule. Without a spec, returns the defaults for a new schedule. */
export function formOf(spec: ScheduleSpec | undefined) {
  const { cron, interval, onRequest } = spec?.timing ?? {};
  const job = spec?.job;
  return {
    by: onRequest ? 'request' : interval ? 'interval' : 'cron',
    expression: cron?.expression ?? '30 2 * * *',
    timeZone: cron?.timeZone ?? spec?.timeZone ?? ownZone(),
    dst: cron?.dst ?? 'cron',
    every: durationField(interval?.everyMs) || '1h',
    offset: durationField(interval?.offsetMs),
    kind: job === undefined ? 'exec' : editableKind(job),
    task: job?.http?.url ?? taskOf(job),
    description: spec?.description ?? '',
    queue: job?.queue ?? '',
    timeout: durationField(job?.startToCloseTimeoutMs),
    late: durationField(spec?.lateMs),
    overlap: spec?.overlap ?? '',
    catchUp: spec?.catchUp ?? 'latest',
    window: durationField(spec?.catchUpWindowMs),
    onDayOff: spec?.onDayOff ?? 'skip',
    keepRuns: String(spec?.keepRuns ?? ''),
  };
}

/** Empty for a task that the editor leaves as it is: a workflow, or the entrypoint of an image. */
function editableKind(job: NonNullable<ScheduleSpec['job']>): string {
  if (job.exec?.image && !job.exec.command && !job.exec.script) return '';
  return (['exec', 'http', 'handler'] as const).find((kind) => job[kind]) ?? '';
}

/** The chosen overlap policy. Until one is chosen, it is the default for the form's kind of timing. */
export function overlapOfForm({ overlap, by }: ScheduleForm): string {
  return overlap || (by === 'request' ? 'allowAll' : 'skip');
}

/** The chosen policy for days off. The default is left out, as it is in the cluster's responses. */
export function onDayOffOfForm({ onDayOff }: ScheduleForm): string | undefined {
  return onDayOff === 'skip' ? undefined : onDayOff;
}

/** Builds a schedule's timing from the form. @throws Error if a duration is invalid */
export function timingOfForm({ by, expression, timeZone, dst, every, offset }: ScheduleForm) {
  if (by === 'cron') return { cron: { expression, timeZone, dst } };
  return { interval: { everyMs: parseDuration(every, 'Every'), offsetMs: parseDuration(offset, 'Offset') } };
}

/**
 * Builds a schedule's spec from the form. Fields that the form doesn't show are copied from `before`.
 * @throws Error if a duration or a number is invalid
 */
export function specOf(form: ScheduleForm, before: ScheduleSpec | undefined): object {
  const { queue, catchUp } = form;
  const overlap = overlapOfForm(form);
  const task = form.task === formOf(before).task ? {} : taskOfForm(form, before?.job);
  const job = { ...before?.job, ...task, queue, startToCloseTimeoutMs: parseDuration(form.timeout, 'Timeout') };
  const keepRuns = keepRunsOf(form.keepRuns.trim());
  const description = form.description.trim() === '' ? undefined : form.description;
  // All other settings of a schedule need a timing.
  if (form.by === 'request') {
    const kept = { timeZone: before?.timeZone, params: before?.params, webhook: before?.webhook };
    return { timing: { onRequest: true }, overlap, job, keepRuns, description, ...kept };
  }
  return {
    ...before,
    timing: timingOfForm(form),
    timeZone: undefined,
    overlap,
    catchUp,
    catchUpWindowMs: catchUp === 'window' ? parseDuration(form.window, 'Window') : undefined,
    lateMs: parseDuration(form.late, 'Late after'),
    onDayOff: onDayOffOfForm(form),
    keepRuns,
    description,
    job,
  };
}

function keepRunsOf(text: string): number | undefined {
  if (text === '') return undefined;
  if (!/^\d{1,9}$/.test(text)) throw new Error('Runs to keep needs a whole number, such as 365.');
  return Number(text);
}

function taskOfForm({ kind, task }: ScheduleForm, job: ScheduleSpec['job']): object {
  if (kind === 'http') return { http: { ...job?.http, url: task } };
  if (kind === 'handler') return { handler: { ...job?.handler, handler: task } };
  if (job?.exec?.script) return { exec: { ...job.exec, script: task } };
  if (isScript(task, shellLineOf(job))) return { exec: { ...job?.exec, command: '', args: [], script: task } };
  const command = shellLineOf(job) === undefined ? 'sh' : job?.exec?.command;
  return { exec: { ...job?.exec, command, args: ['-c', task] } };
}

/**
 * Whether to save the text as a script, which honours `#!` and stops at the first failing line. A shell command that
 * had several lines before the edit stays a shell command, because it may rely on going on after a failure.
 */
function isScript(text: string, shellLineBefore = ''): boolean {
  const hasLines = (it: string) => it.trim().includes('\n');
  return /^\s*#!/.test(text) || (hasLines(text) && !hasLines(shellLineBefore));
}
