// Puts the outlook of an awaited day into words: what holds it up, and the command that fixes that.
import { dateAt } from '@synod/cron';
import type { JobState, ScheduleRecord } from '@synod/jobs';
import type { AwaitedDay } from '@synod/scheduling';
import { zoneOfDates } from '../run-dates.js';
import { endOf } from '../schedule-times.js';
import type { DayOutlook, NeededRun } from './day-outlook.js';

const ENDINGS: Partial<Record<JobState, string>> = { expired: 'has expired', cancelled: 'was cancelled' };

/** Describes the day by its earliest run that needs somebody to act, or else by the earliest that it needs. */
export function describeDay(
  outlook: DayOutlook,
  run = outlook.needed.find(isStalled) ?? outlook.needed[0],
): AwaitedDay {
  const { scheduleId, date, needed } = outlook;
  const subject = `the run of ${scheduleId} for ${date}`;
  if (run === undefined) return { text: `${subject}, which has succeeded`, remedy: 'wait', isStalled: false };
  const time = run.nominalMs === undefined ? '' : ` at ${timeText(run.nominalMs, date)}`;
  const others = needed.length > 1 ? `; times still open on that day: ${needed.length}` : '';
  return {
    text: `${subject}${time}, ${standingOf(outlook, run)}${others}`,
    remedy: remedyOf(outlook, run),
    isStalled: isStalled(run),
    ...(run.jobId !== undefined && { jobId: run.jobId }),
  };
}

/** Describes the day to a caller who may not read its schedule, and so learns nothing of its runs or its definition. */
export function describeHiddenDay({ scheduleId, date, needed }: DayOutlook): AwaitedDay {
  const subject = `the run of ${scheduleId} for ${date}`;
  if (!needed.some(isStalled)) return { text: subject, remedy: 'wait for it', isStalled: false };
  const remedy = `ask somebody who may read ${scheduleId} to run that day`;
  return { text: `${subject}, which won't succeed unless somebody acts`, remedy, isStalled: true };
}

/** A schedule that runs only on request is expected to get its trigger until the day is over. */
function isStalled({ obstacle }: NeededRun): boolean {
  return obstacle !== undefined && obstacle !== 'onRequest';
}

function standingOf(outlook: DayOutlook, run: NeededRun): string {
  const { scheduleId, schedule, day } = outlook;
  if (schedule === undefined) return `but ${scheduleId} is deleted`;
  const { startAtMs = 0, workdays, params } = schedule.spec;
  const state = day.run?.jobId === run.jobId ? day.run?.state : undefined;
  const caveat = params?.length ? ' (only a run with the default parameters counts)' : '';
  switch (run.obstacle) {
    case undefined:
      if (run.jobId === undefined) return `which hasn't started${caveat}`;
      if (day.status === 'unsuccessful') return `which hasn't started; the earlier run ${run.jobId} didn't succeed`;
      return `${run.jobId}, which is ${state ?? 'unfinished'}`;
    case 'failed': {
      const ending = state === undefined ? "didn't succeed" : (ENDINGS[state] ?? 'has failed');
      return run.jobId === undefined ? `which ${ending}` : `${run.jobId}, which ${ending}`;
    }
    case 'unknown':
      return "but that day is unknown: it is from before the upgrade, or older than the schedule's record";
    case 'afterEnd':
      return `but ${scheduleId} runs only until ${timeText(endOf(schedule))}`;
    case 'beforeStart':
      return `but ${scheduleId} runs only from ${timeText(startAtMs)}`;
    case 'dayOff':
      return `but that is a day off in the working days ${workdays}`;
    case 'notInTiming':
      return `but the timing of ${scheduleId} ${run.nominalMs === undefined ? 'has no time on that day' : 'no longer has that time'}`;
    case 'paused':
      return `but ${scheduleId} is paused${caveat}`;
    case 'onRequest':
      return `but ${scheduleId} runs only on request${caveat}`;
    default:
      return passedText(outlook, schedule, run) + caveat + (schedule.paused ? `, and ${scheduleId} is paused` : '');
  }
}

/** Lists may show a successful run of the day: one of a deleted schedule, or one before a rerun that was deleted. */
function passedText({ scheduleId, date, hasHadRun }: DayOutlook, schedule: ScheduleRecord, run: NeededRun): string {
  const { nominalMs } = run;
  const { createdAtMs } = schedule;
  if (hasHadRun && nominalMs === undefined) {
    return 'but no successful run counts for that day: its last run decides, even if that was deleted';
  }
  const isOlder = nominalMs === undefined ? date < dateAt(createdAtMs, zoneOfDates(schedule)) : nominalMs < createdAtMs;
  if (isOlder && !hasHadRun) return `but ${scheduleId} was created later, and has had no successful run for it since`;
  return 'but its time has passed, and no successful run counts for it';
}

function remedyOf({ scheduleId, date, needed, day }: DayOutlook, run: NeededRun): string {
  const { obstacle, jobId, nominalMs, mayBeRemoved } = run;
  const trigger = `synod schedule trigger ${scheduleId} --date ${date}`;
  const backfill = `synod schedule backfill ${scheduleId} --from ${date} --through ${date}`;
  // A trigger is for none of a day's several times.
  const start = nominalMs === undefined ? trigger : `${backfill} --missing`;
  switch (obstacle) {
    case undefined:
      if (jobId !== undefined && day.status === 'unfinished')
        return `wait, or see what holds that: synod job explain ${jobId}`;
      return nominalMs === undefined ? `wait for it, or start it: ${trigger}` : 'wait for it';
    case 'deleted':
      return 'correct the wait, and retry the run';
    case 'failed': {
      const what = nominalMs === undefined ? 'that day' : 'that time';
      if (needed.filter(isStalled).length > 1) return `run the times that have not succeeded: ${start}`;
      return `run ${what} again: ${jobId === undefined || mayBeRemoved ? start : `synod job retry ${jobId}`}`;
    }
    case 'unknown':
      return `run that day again: ${nominalMs === undefined ? trigger : backfill}`;
    case 'paused':
      return `resume it: synod schedule resume ${scheduleId}`;
    case 'onRequest':
      return `wait for it, or start it: ${trigger}`;
    case 'passed':
      return `start it: ${start}`;
    default:
      return nominalMs === undefined ? `start it: ${start}` : `start it once that time has passed: ${start}`;
  }
}

/** Formats a time in UTC, and leaves out its date if that is `date`. */
function timeText(timeMs: number, date = ''): string {
  const text = `${new Date(timeMs).toISOString().slice(0, 19).replace('T', ' ').replace(/:00$/, '')} UTC`;
  return date !== '' && text.startsWith(date) ? text.slice(date.length + 1) : text;
}
