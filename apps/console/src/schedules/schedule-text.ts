import type { CalendarRow, Schedule, ScheduleSpec } from '../api/types.js';
import { exactly } from '../text/durations.js';
import { spaced } from '../text/format.js';
import { detailedState } from '../text/jobs.js';

export const OVERLAPS = {
  skip: 'Skip the new one',
  bufferOne: 'Let one wait',
  bufferAll: 'Let all wait',
  cancelOther: 'Cancel the old one',
  terminateOther: 'Kill the old one',
  allowAll: 'Run both',
  skipIfPending: 'Run both, unless the old one has not started',
};
export const CATCH_UPS = {
  latest: 'Run the latest time',
  none: 'Run none',
  all: 'Run all times',
  window: 'Run those in a window',
};
export const DAY_OFF_POLICIES = {
  skip: 'Skip the run',
  next: 'Run on the next working day',
  previous: 'Run on the previous working day',
};
export const DST_RULES = {
  cron: 'As cron does',
  once: 'Run exactly once',
  skip: 'Run once at the most',
  both: 'Follow the clock',
};

const REASONS: Readonly<Record<string, string>> = {
  due: 'on schedule',
  waitsForOthers: 'put behind earlier jobs',
  endsOthers: 'it ended earlier jobs',
  overlap: 'an earlier job was unfinished',
  bufferFull: 'too many were waiting',
  tooManyJobs: 'there were too many jobs',
  late: 'it was decided late',
  superseded: 'a later time ran instead',
  outsideWindow: 'it lay outside the catch-up window',
  paused: 'the schedule was paused',
  redefined: 'the schedule was changed',
};

/** Explains the reason of a ledger line. `workdays` names the set of working days that made it a day off. */
export function reasonOf(reason: string, workdays?: string): string {
  if (workdays) return `it was a day off in ${workdays}`;
  return REASONS[reason] ?? spaced(reason);
}

export function timingOf(spec: ScheduleSpec | undefined): string {
  const { cron, interval, onRequest } = spec?.timing ?? {};
  if (onRequest) return spec?.timeZone ? `on request (${spec.timeZone})` : 'on request';
  if (interval === undefined) return cron ? `${cron.expression} (${cron.timeZone || 'UTC'})` : '';
  return `every ${exactly(interval.everyMs)}${interval.offsetMs === '0' ? '' : `, offset ${exactly(interval.offsetMs)}`}`;
}

/** The time zone of a schedule's days. */
export function zoneOf(spec: ScheduleSpec | undefined): string {
  return spec?.timing?.cron?.timeZone || spec?.timeZone || 'UTC';
}

export function statusOf({ lateSinceMs, paused, nextNominalMs, spec }: Schedule): string {
  if (lateSinceMs !== undefined) return 'late';
  if (paused) return 'paused';
  return nextNominalMs === undefined && !spec?.timing?.onRequest ? 'ended' : 'active';
}

/**
 * One entry in a schedule's calendar: a single scheduled run, or several consecutive ones. `word` is the entry's
 * status. It is the job's state for a run that started a job, `upcoming` for a future run, and otherwise says why no job
 * was started.
 */
export interface CalendarTime {
  readonly fromMs: number;
  readonly throughMs: number;
  readonly word: string;
  readonly count: number;
}

export function timesOf({ past, comingMs }: CalendarRow): CalendarTime[] {
  const decided = past.flatMap(({ decision, jobState, allowedFailures, turn }) => {
    if (decision === undefined || decision.outcome === 'notTaken') return [];
    const { fromMs, throughMs, outcome = '', count } = decision;
    const word = detailedState({ state: jobState, allowedFailures, turn }) ?? outcome;
    return [{ fromMs: Number(fromMs), throughMs: Number(throughMs), word, count: Number(count) }];
  });
  const coming = comingMs.map(Number).map((ms) => ({ fromMs: ms, throughMs: ms, word: 'upcoming', count: 1 }));
  return [...decided, ...coming].sort((left, right) => left.fromMs - right.fromMs);
}

/** How many runs a schedule keeps if its definition doesn't say. */
export const DEFAULT_KEEP_RUNS = 100;

/** How long a list of runs may lag behind the schedule that it is shown with. */
const LIST_LAG_MS = 30_000;

/** Whether the schedule has a run old enough that an empty list of runs means the run is no longer kept. */
export function hasRun({ lastResult }: Schedule): boolean {
  return lastResult !== undefined && Number(lastResult.finishedAtMs) < Date.now() - LIST_LAG_MS;
}
