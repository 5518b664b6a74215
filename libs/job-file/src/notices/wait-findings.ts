import type { ScheduleDefinition, StepSpec, WorkdaysSpec } from '@synod/client';
import { wholeDayNotice } from '@synod/contracts';
import { hasMoreTimesADay, offsetMsAt, readPeriod } from '@synod/cron';
import type { Period } from '@synod/cron';
import type { Finding } from './finding.js';
import { hasTiming, timesOf, workingDaysOf, type TimedSchedule } from './schedule-errors.js';

const DAY_MS = 86_400_000;
/** How many days ahead two timings are compared. The dates that sets of working days name are compared too. */
const COMPARED_DAYS = 400;
const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];
const KEY = ['wait', 'schedule'];

/** The schedules and sets of working days that are known, by name. */
export interface KnownDefinitions {
  readonly schedules: ReadonlyMap<string, ScheduleDefinition>;
  readonly workdays: ReadonlyMap<string, WorkdaysSpec>;
}

/** Finds the steps that wait for a schedule whose days differ from those of their own schedule. */
export class WaitFindings {
  /** By {@link timingKey}. Many awaited schedules may share their timing, so its days are worked out once. */
  private readonly daysWithoutRun = new Map<string, readonly string[]>();
  private readonly runTests = new Map<ScheduleDefinition, (date: string) => boolean>();
  /** By time zone and date. */
  private readonly periods = new Map<string, Period>();

  constructor(
    private readonly known: KnownDefinitions,
    private readonly nowMs: number,
  ) {}

  /** `own` is the schedule that has the step. */
  of(own: ScheduleDefinition, { job: { wait } }: StepSpec): Finding[] {
    const { schedule: name = '', daysBefore = 0, throughDaysBefore = 0 } = wait ?? {};
    const upstream = this.known.schedules.get(name);
    if (upstream === undefined) return [];
    const length = Math.min(Math.max(throughDaysBefore - daysBefore, 0) + 1, COMPARED_DAYS);
    const distances = Array.from({ length }, (_, index) => daysBefore + index);
    const texts = [this.zoneText(own, name, upstream), this.daysText(own, name, upstream, distances)];
    const isSameDay = daysBefore === 0 && own !== upstream;
    if (isSameDay && runsMoreOftenThan(own, 1) && runsMoreOftenThan(upstream, 1)) texts.push(wholeDayNotice(name));
    return texts.flatMap((text) => (text === undefined ? [] : [{ key: KEY, text }]));
  }

  private zoneText(own: ScheduleDefinition, name: string, upstream: ScheduleDefinition): string | undefined {
    const seasonsMs = [0, 91, 182, 273].map((days) => this.nowMs + days * DAY_MS);
    if (seasonsMs.every((timeMs) => offsetMsAt(timeMs, zoneOf(own)) === offsetMsAt(timeMs, zoneOf(upstream)))) {
      return undefined;
    }
    return (
      `waits for ${name}, whose dates are days in the time zone ${zoneOf(upstream)}, while its own are days in ` +
      `${zoneOf(own)}: check that the same date is the run that you mean, or give both the same timeZone`
    );
  }

  /** `distances` says how many days before its own date a run needs the upstream's runs. */
  private daysText(
    own: ScheduleDefinition,
    name: string,
    upstream: ScheduleDefinition,
    distances: readonly number[],
  ): string | undefined {
    if (!hasTiming(own) || !hasTiming(upstream)) return undefined;
    const advice =
      distances.length > 1
        ? `a range needs a run on each of its days, so wait for fewer days, or give ${name} a run every day`
        : 'give both the same days, or signal the step on such days';
    const isSameDay = distances.every((days) => days === 0);
    if (this.hasUnknownWorkdays(upstream) && !(own.workdays === upstream.workdays && isSameDay)) {
      return `waits for ${name}, which has no run on the days off of ${upstream.workdays}: ${advice}`;
    }
    for (const missing of this.daysWithoutRunOf(upstream)) {
      const bound = boundThatLeavesOut(upstream, this.periodOf(upstream, missing));
      // A step doesn't wait for the days before its own schedule's first run.
      if (bound === 'from' && own === upstream) continue;
      if (bound === undefined && this.hasUnknownWorkdays(own)) continue;
      const distance = distances.find((days) => this.runsOn(own, addDays(missing, days)));
      if (distance === undefined) continue;
      const consequence = `so the run for ${addDays(missing, distance)} would wait in vain`;
      if (bound !== undefined) {
        return `waits for ${name}, which has no run for ${missing} because of its ${bound}, ${consequence}: give both schedules a matching ${bound}, or remove the wait`;
      }
      const weekday = WEEKDAYS[new Date(missing).getUTCDay()];
      const why = upstream.workdays === undefined ? '' : ` with the working days ${upstream.workdays}`;
      return `waits for ${name}, which has no run for some days${why}, such as ${weekday} ${missing}, ${consequence}: ${advice}`;
    }
    return undefined;
  }

  private hasUnknownWorkdays({ workdays }: ScheduleDefinition): boolean {
    return workdays !== undefined && !this.known.workdays.has(workdays);
  }

  private daysWithoutRunOf(schedule: TimedSchedule): readonly string[] {
    const key = timingKey(schedule);
    const known = this.daysWithoutRun.get(key);
    if (known !== undefined) return known;
    const today = new Date(this.nowMs).toISOString().slice(0, 10);
    const coming = Array.from({ length: COMPARED_DAYS }, (_, days) => addDays(today, days));
    const holidays = this.known.workdays.get(schedule.workdays ?? '')?.except ?? [];
    const dates = [...coming, ...holidays.filter((date) => date >= today)].filter(
      (date) => !this.runsOn(schedule, date),
    );
    this.daysWithoutRun.set(key, dates);
    return dates;
  }

  private periodOf(schedule: ScheduleDefinition, date: string): Period {
    const key = `${zoneOf(schedule)} ${date}`;
    const period = this.periods.get(key) ?? readPeriod(date, () => zoneOf(schedule));
    this.periods.set(key, period);
    return period;
  }

  private runsOn(schedule: TimedSchedule, date: string): boolean {
    const test = this.runTests.get(schedule) ?? this.runTestOf(schedule);
    this.runTests.set(schedule, test);
    return test(date);
  }

  /** Returns a function that tells whether the schedule has a run for a date. A range asks about each date many times. */
  private runTestOf(schedule: TimedSchedule): (date: string) => boolean {
    const { startAtMs = 0, endAtMs = Infinity } = schedule;
    const allTimes = timesOf(schedule, zoneOf(schedule));
    const workdays = this.known.workdays.get(schedule.workdays ?? '');
    const times = allTimes && workdays ? workingDaysOf(workdays).runsOf(allTimes, schedule.onDayOff) : allTimes;
    const answers = new Map<string, boolean>();
    return (date) => {
      const known = answers.get(date);
      if (known !== undefined) return known;
      const { firstMs, lastMs } = this.periodOf(schedule, date);
      const hasRun = (times?.next(Math.max(firstMs, startAtMs) - 1) ?? Infinity) <= Math.min(lastMs, endAtMs);
      answers.set(date, hasRun);
      return hasRun;
    };
  }
}

/** Names the key that puts a part of the day, or all of it, outside the time in which the schedule runs. */
function boundThatLeavesOut(schedule: ScheduleDefinition, { firstMs, lastMs }: Period): 'from' | 'until' | undefined {
  const { startAtMs = 0, endAtMs = Infinity } = schedule;
  if (endAtMs < lastMs) return 'until';
  return startAtMs > firstMs ? 'from' : undefined;
}

/** Returns the names of the schedules that a schedule's steps wait for, without duplicates. */
export function awaitedSchedules({ job }: Pick<ScheduleDefinition, 'job'>): string[] {
  return [...new Set(job.workflow?.steps.flatMap((step) => step.job.wait?.schedule || []))];
}

export function runsMoreOftenThan(spec: ScheduleDefinition, timesADay: number): boolean {
  if ('cron' in spec)
    return hasMoreTimesADay({ kind: 'cron', expression: spec.cron, timeZone: 'UTC', dst: 'cron' }, timesADay);
  return 'everyMs' in spec && hasMoreTimesADay({ kind: 'every', everyMs: spec.everyMs, offsetMs: 0 }, timesADay);
}

/** Schedules with the same key run on the same days. */
function timingKey(schedule: TimedSchedule): string {
  return JSON.stringify({ ...schedule, job: undefined, params: undefined, description: undefined });
}

function zoneOf({ timeZone }: ScheduleDefinition): string {
  return timeZone || 'UTC';
}

function addDays(date: string, days: number): string {
  return new Date(Date.parse(date) + days * DAY_MS).toISOString().slice(0, 10);
}
