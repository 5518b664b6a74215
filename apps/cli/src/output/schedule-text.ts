import type { FiringDecision, JobSpec, Schedule, ScheduleSpec } from '@synod/client';
import { offsetMsAt } from '@synod/cron';
import { KEEP_RUNS_DEFAULT } from '@synod/wire';
import { outcomePhaseOf, phaseText } from '@synod/wire/display';
import { counted } from '../text/counted.js';
import { declaredValueLines } from '../values/value-text.js';
import { containerLines } from './container-text.js';
import { filesLines } from './files-text.js';
import { sourceLines, taskText } from './job-text.js';
import { allStepsOf } from './definition-steps.js';
import { descriptionLines } from './description-text.js';
import { fetchLines } from './fetch-text.js';
import { declarationLines } from './parameter-text.js';
import { secretLines } from './secret-text.js';
import { localTime, shortLocalTime } from './times.js';
import { webhookLines } from './webhook-text.js';

/** Formats a schedule's cron expression or interval in one line. */
export function timingText(timing: ScheduleSpec['timing'], zoneOnRequest?: string): string {
  if ('onRequest' in timing) return zoneOnRequest === undefined ? 'on request' : `on request (${zoneOnRequest})`;
  if (!('cron' in timing)) {
    const { everyMs, offsetMs = 0 } = timing;
    return `every ${exactly(everyMs)}${offsetMs === 0 ? '' : `, ${exactly(offsetMs)} after`}`;
  }
  const { cron, timeZone = 'UTC', dst = 'cron' } = timing;
  return `${cron} (${timeZone}${dst === 'cron' ? '' : `, ${dst}`})`;
}

/** Formats a duration without rounding, in the largest unit that divides it evenly. */
function exactly(spanMs: number): string {
  const units = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000 };
  const [unit, ms] = Object.entries(units).find(([, size]) => spanMs % size === 0) ?? ['ms', 1];
  return `${spanMs / ms}${unit}`;
}

/** Formats a schedule for `schedule show`. `outdatedLines` describe its outdated runs. */
export function scheduleText(schedule: Schedule, outdatedLines: readonly [string, string][] = []): string {
  const { spec, counts, lastResult } = schedule;
  const lines: [string, string][] = [
    ['schedule', schedule.scheduleId],
    ...descriptionLines(spec.description),
    ...descriptionLines(spec.job.description, 'about job'),
    ['when', timingText(spec.timing, spec.timeZone)],
    ...workdaysLines(schedule),
    ...webhookLines(schedule),
    ['task', taskText(spec.job)],
    ...childLines(spec.job),
    ...upstreamLines(schedule),
    ...containerLines(spec.job),
    ...filesLines(spec.job),
    ...fetchLines(spec.job),
    ...declaredValueLines(spec.job),
    ...declarationLines(spec.params),
    ...secretLines(spec.job),
    ['state', schedule.paused ? `paused${reasonOf(schedule)}` : 'active'],
    ['next', localTime(schedule.nextNominalMs)],
    [
      'last',
      lastResult === undefined
        ? lastText(schedule)
        : `${lastText(schedule)}: job ${lastResult.jobId}, ${localTime(lastResult.finishedAtMs)}`,
    ],
    ['succeeded', localTime(schedule.lastSuccessMs)],
    ...outdatedLines,
    ['late', spec.lateMs === undefined ? '-' : `without a success ${exactly(spec.lateMs)} after its time`],
    ['overlap', spec.overlap ?? 'skip'],
    ['catch-up', catchUpText(schedule)],
    ['jitter', spec.jitterMs === undefined ? '-' : `up to ${exactly(spec.jitterMs)}`],
    ['keeps', counted(spec.keepRuns ?? KEEP_RUNS_DEFAULT, 'run', 'runs')],
    ['fired', `${counts.fired}, caught up ${counts.caughtUp}, skipped ${counts.skipped}, missed ${counts.missed}`],
    ...(spec.maxRuns ? [['stops', `after ${counted(spec.maxRuns, 'run', 'runs')}`] as [string, string]] : []),
    ['running', schedule.activeJobIds.join(', ') || '-'],
    ['waiting', schedule.waitingJobIds.join(', ') || '-'],
    ['changed', `${localTime(schedule.changedAtMs)}, revision ${schedule.revision}`],
    ...sourceLines(schedule),
    ...(schedule.set === undefined ? [] : [['set', schedule.set] as [string, string]]),
  ];
  return lines.map(([name, value]) => `${`${name}:`.padEnd(12)} ${value}\n`).join('');
}

function upstreamLines({ waitsFor = [] }: Schedule): [string, string][] {
  return waitsFor.length === 0 ? [] : [['waits for', waitsFor.join(', ')]];
}

function workdaysLines({ spec: { workdays, onDayOff = 'skip' } }: Schedule): [string, string][] {
  if (workdays === undefined) return [];
  const move = onDayOff === 'skip' ? '' : `; a time on a day off moves to the ${onDayOff} working day`;
  return [['workdays', `${workdays}${move}`]];
}

/** Says which child jobs each run has, if the schedule's job is a workflow, an array or a broadcast. */
function childLines({ workflow, array, broadcast }: JobSpec): [string, string][] {
  const { size = 0, maxRunning } = typeof array === 'number' ? { size: array } : (array ?? {});
  const limit = maxRunning ? `, ${maxRunning} at once` : '';
  if (broadcast) return [['broadcast', `once on each matching worker${limit}`]];
  if (array !== undefined) return [['array', `${counted(size, 'task', 'tasks')}${limit}`]];
  if (workflow === undefined) return [];
  const nested = workflow.steps.filter(({ job }) => job.workflow !== undefined).map(({ name }) => name);
  const innerCount = allStepsOf({ workflow }).length - workflow.steps.length;
  return [
    ['steps', `${workflow.steps.length}${innerCount === 0 ? '' : `, and ${innerCount} inside ${nested.join(', ')}`}`],
  ];
}

/** Formats the state of the schedule's last job, and whether the schedule is late. */
export function lastText({ lastResult, lateSinceMs }: Schedule): string {
  const state = lastResult && phaseText(outcomePhaseOf(lastResult));
  return [state ?? [], lateSinceMs === undefined ? [] : 'late'].flat().join(', ') || '-';
}

function reasonOf({ pauseReason }: Schedule): string {
  return pauseReason === '' ? '' : `: ${pauseReason}`;
}

function catchUpText({ spec }: Schedule): string {
  if ('onRequest' in spec.timing) return '-';
  const { catchUp = 'latest', catchUpWindowMs } = spec;
  return catchUpWindowMs === undefined ? catchUp : `${catchUp} of ${exactly(catchUpWindowMs)}`;
}

/** Returns the table columns for `synod schedule ledger`, which lists what happened at each scheduled time. */
export function ledgerColumns() {
  return [
    { title: 'time', value: from(localTime), narrow: from(shortLocalTime) },
    { title: 'through', value: through(localTime), narrow: through(shortLocalTime) },
    { title: 'times', value: (it: FiringDecision) => `${it.count}`, align: 'right' as const },
    { title: 'outcome', value: (it: FiringDecision) => it.outcome },
    { title: 'reason', value: ledgerReason },
    { title: 'origin', value: (it: FiringDecision) => it.origin, dispensable: 1 },
    { title: 'job', value: (it: FiringDecision) => it.jobId ?? '-' },
  ];
}

function ledgerReason({ reason, workdays, movedFrom }: FiringDecision): string {
  if (movedFrom) return `${reason} (moved from ${movedFrom})`;
  return workdays ? `${reason} (${workdays})` : reason;
}

type ShowTime = (timeMs: number | undefined) => string;
const from = (show: ShowTime) => (it: FiringDecision) => show(it.fromMs);
const through = (show: ShowTime) => (it: FiringDecision) => (it.throughMs === it.fromMs ? '' : show(it.throughMs));

/**
 * Formats a time in a time zone, with its UTC offset. The offset distinguishes the two occurrences of an hour that
 * daylight saving repeats.
 */
export function timeInZone(timeMs: number, timeZone: string): string {
  // `Intl` is not used here, because in Node 20 it refuses zones that schedules accept, such as +05:30.
  const offsetMs = offsetMsAt(timeMs, timeZone);
  const wallTime = new Date(timeMs + offsetMs).toISOString().replace('T', ' ').slice(0, -5);
  const offset = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return `${wallTime} GMT${offsetMs < 0 ? '-' : '+'}${offset}`;
}
