import type { ScheduleDefinition, ScheduleTiming, StepSpec, WorkdaysSpec } from '@synod/client';
import { offsetMsAt, readPeriod } from '@synod/cron';
import type { Finding } from './finding.js';
import { timesOf, workingDaysOf } from './schedule-findings.js';

const DAY_MS = 86_400_000;
/** How many days ahead two timings are compared. The dates that sets of working days name are compared too. */
const COMPARED_DAYS = 400;
const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];
const KEY = ['wait', 'schedule'];

type TimedSchedule = ScheduleDefinition & ScheduleTiming;

/** The schedules and sets of working days that are known, by name. */
export interface KnownDefinitions {
  readonly schedules: ReadonlyMap<string, ScheduleDefinition>;
  readonly workdays: ReadonlyMap<string, WorkdaysSpec>;
}

/** Finds the steps that wait for a schedule whose days differ from those of their own schedule. */
export class WaitFindings {
  /** Many steps may wait for one schedule, so its days are worked out once. */
  private readonly daysWithoutRun = new Map<ScheduleDefinition, readonly string[]>();

  constructor(
    private readonly known: KnownDefinitions,
    private readonly nowMs: number,
  ) {}

  /** `own` is the schedule that has the step. */
  of(own: ScheduleDefinition, { job: { wait } }: StepSpec): Finding[] {
    const { schedule: name = '', daysBefore = 0 } = wait ?? {};
    const upstream = this.known.schedules.get(name);
    if (upstream === undefined) return [];
    const texts = [this.zoneText(own, name, upstream), this.daysText(own, name, upstream, daysBefore)];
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

  private daysText(
    own: ScheduleDefinition,
    name: string,
    upstream: ScheduleDefinition,
    daysBefore: number,
  ): string | undefined {
    if (!hasTiming(own) || !hasTiming(upstream)) return undefined;
    const advice = 'give both the same days, or signal the step on such days';
    if (upstream.workdays !== undefined && !this.known.workdays.has(upstream.workdays)) {
      if (own.workdays === upstream.workdays && daysBefore === 0) return undefined;
      return `waits for ${name}, which has no run on the days off of ${upstream.workdays}: ${advice}`;
    }
    if (own.workdays !== undefined && !this.known.workdays.has(own.workdays)) return undefined;
    const runsOn = this.runTestOf(own);
    const missing = this.daysWithoutRunOf(upstream).find((date) => runsOn(addDays(date, daysBefore)));
    if (missing === undefined) return undefined;
    const weekday = WEEKDAYS[new Date(missing).getUTCDay()];
    const why = upstream.workdays === undefined ? '' : ` with the working days ${upstream.workdays}`;
    return (
      `waits for ${name}, which has no run for some days${why}, such as ${weekday} ${missing}, ` +
      `so the run for ${addDays(missing, daysBefore)} would wait in vain: ${advice}`
    );
  }

  private daysWithoutRunOf(schedule: TimedSchedule): readonly string[] {
    const known = this.daysWithoutRun.get(schedule);
    if (known !== undefined) return known;
    const today = new Date(this.nowMs).toISOString().slice(0, 10);
    const coming = Array.from({ length: COMPARED_DAYS }, (_, days) => addDays(today, days));
    const holidays = this.known.workdays.get(schedule.workdays ?? '')?.except ?? [];
    const runsOn = this.runTestOf(schedule);
    const dates = [...coming, ...holidays.filter((date) => date >= today)].filter((date) => !runsOn(date));
    this.daysWithoutRun.set(schedule, dates);
    return dates;
  }

  /** Returns a function that tells whether the schedule has a run for a date. It ignores `from` and `until`. */
  private runTestOf(schedule: TimedSchedule): (date: string) => boolean {
    const allTimes = timesOf(schedule, zoneOf(schedule));
    const workdays = this.known.workdays.get(schedule.workdays ?? '');
    const times = allTimes && workdays ? workingDaysOf(workdays).runsOf(allTimes, schedule.onDayOff) : allTimes;
    return (date) => {
      const { firstMs, lastMs } = readPeriod(date, () => zoneOf(schedule));
      return (times?.next(firstMs - 1) ?? Infinity) <= lastMs;
    };
  }
}

/** Returns the names of the schedules that a schedule's steps wait for, without duplicates. */
export function awaitedSchedules({ job }: Pick<ScheduleDefinition, 'job'>): string[] {
  return [...new Set(job.workflow?.steps.flatMap((step) => step.job.wait?.schedule || []))];
}

function hasTiming(schedule: ScheduleDefinition): schedule is TimedSchedule {
  return 'cron' in schedule || 'everyMs' in schedule;
}

function zoneOf({ timeZone }: ScheduleDefinition): string {
  return timeZone || 'UTC';
}

function addDays(date: string, days: number): string {
  return new Date(Date.parse(date) + days * DAY_MS).toISOString().slice(0, 10);
}
