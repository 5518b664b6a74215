// Decides whether an awaited day will still get its runs if nobody acts. `explain` checks the present schedule, and the
// warnings about an edit compare the schedule before and after that edit.
import { readPeriod } from '@synod/cron';
import { ON_REQUEST_TIMING, ON_TIME_MS } from '@synod/jobs';
import type { JobId, JobsView, OpenTime, ScheduleDay, ScheduleRecord, ScheduleSpec } from '@synod/jobs';
import { timesOnDate } from '../day-times.js';
import { zoneOfDates } from '../run-dates.js';
import { endOf, ScheduleTimes } from '../schedule-times.js';

/** Why a run that a day needs won't come by itself. */
export type Obstacle =
  | 'deleted'
  /** The last run has not succeeded. */
  | 'failed'
  | 'unknown'
  /** The time lies after the schedule's `until`. */
  | 'afterEnd'
  /** The time lies before the schedule's `from`. */
  | 'beforeStart'
  | 'dayOff'
  /** The schedule's timing doesn't have the time, or has none on that day. */
  | 'notInTiming'
  | 'passed'
  | 'paused'
  /** The day is not over, and the schedule runs only when it is triggered. */
  | 'onRequest';

/** A successful run that a day still needs. */
export interface NeededRun {
  /** Set if the day has several times. */
  readonly nominalMs?: number;
  /** The unfinished or unsuccessful run, if there is one. */
  readonly jobId?: JobId | undefined;
  /** Undefined if the run is unfinished, or the timer is going to start it. */
  readonly obstacle: Obstacle | undefined;
  /** True if a keep policy may have removed the run, which then can't be retried. */
  readonly mayBeRemoved?: boolean;
}

export interface DayOutlook {
  readonly scheduleId: string;
  readonly date: string;
  /** Undefined if the schedule is deleted. */
  readonly schedule: ScheduleRecord | undefined;
  readonly day: ScheduleDay;
  /** Whether this schedule is known to have created a run for the day, which may have been deleted since. */
  readonly hasHadRun: boolean;
  /** Earliest first. Empty if the day has succeeded. */
  readonly needed: readonly NeededRun[];
}

export type OutlookView = Pick<JobsView, 'schedule' | 'workdaySet' | 'scheduleDay' | 'needsDayTimes' | 'job' | 'queue'>;

/** Judges days by the schedules and working days of `view`, which may be those that a change would leave. */
export class DayOutlooks {
  private readonly times: ScheduleTimes;

  constructor(
    private readonly view: OutlookView,
    private readonly nowMs: number,
  ) {
    this.times = new ScheduleTimes(view);
  }

  of(scheduleId: string, date: string): DayOutlook {
    const { view } = this;
    const schedule = view.schedule(scheduleId);
    const day = view.scheduleDay(scheduleId, date);
    const hasHadRun = !view.needsDayTimes(scheduleId, date);
    const needed =
      schedule === undefined
        ? [{ obstacle: 'deleted' as const }]
        : this.neededRuns(schedule, date, day, hasHadRun).map((run) => this.markIfRemoved(schedule, run));
    return { scheduleId, date, schedule, day, hasHadRun, needed };
  }

  private markIfRemoved({ spec: { job } }: ScheduleRecord, run: NeededRun): NeededRun {
    const { view } = this;
    if (run.jobId === undefined || view.job(run.jobId) !== undefined) return run;
    const hasKeepPolicy = job.keep !== undefined || view.queue(job.queue)?.settings.keepFailedJobs !== undefined;
    return hasKeepPolicy ? { ...run, mayBeRemoved: true } : run;
  }

  private neededRuns(schedule: ScheduleRecord, date: string, day: ScheduleDay, hasHadRun: boolean): NeededRun[] {
    const { status, run, openTimes } = day;
    if (status === 'succeeded') return [];
    if (status === 'unfinished' && openTimes === undefined) return [{ jobId: run?.jobId, obstacle: undefined }];
    const scheduledMs = this.timesOn(schedule, date);
    if (openTimes !== undefined) return openTimes.map((time) => this.neededAt(schedule, date, scheduledMs, time));
    // A day's first run fixes its times. Until then, they follow the schedule's definition.
    if (scheduledMs.length > 1 && !hasHadRun && status !== 'unsuccessful') {
      const open = status === 'unknown' ? 'unknown' : 'missing';
      return scheduledMs.map((nominalMs) => this.neededAt(schedule, date, scheduledMs, { nominalMs, status: open }));
    }
    return [{ jobId: run?.jobId, obstacle: this.obstacleOfWholeDay(schedule, date, scheduledMs, day) }];
  }

  private neededAt(schedule: ScheduleRecord, date: string, scheduledMs: readonly number[], time: OpenTime): NeededRun {
    const { nominalMs, status, jobId } = time;
    const because = (obstacle: Obstacle | undefined) => ({ nominalMs, jobId, obstacle });
    if (status === 'unfinished') return because(undefined);
    if (status === 'unsuccessful') return because('failed');
    if (!scheduledMs.includes(nominalMs)) return because(this.whyNotScheduled(schedule, date, nominalMs));
    if (this.isStillToCome(schedule, nominalMs)) return because(schedule.paused ? 'paused' : undefined);
    return because(status === 'unknown' ? 'unknown' : 'passed');
  }

  /** Judges a day for which any run of its date counts. */
  private obstacleOfWholeDay(
    schedule: ScheduleRecord,
    date: string,
    scheduledMs: readonly number[],
    { status }: ScheduleDay,
  ): Obstacle | undefined {
    if (scheduledMs.some((timeMs) => this.isStillToCome(schedule, timeMs)))
      return schedule.paused ? 'paused' : undefined;
    if (status === 'unsuccessful') return 'failed';
    if (status === 'unknown') return 'unknown';
    if (schedule.spec.timing === ON_REQUEST_TIMING) {
      return readPeriod(date, () => zoneOfDates(schedule)).lastMs < this.nowMs ? 'passed' : 'onRequest';
    }
    return scheduledMs.length > 0 ? 'passed' : this.whyNotScheduled(schedule, date);
  }

  /** Finds the setting that leaves out the time, or without `nominalMs` all times of the day. */
  private whyNotScheduled(schedule: ScheduleRecord, date: string, nominalMs?: number): Obstacle {
    const { startAtMs: _start, endAtMs: _end, maxRuns: _maxRuns, ...unbounded } = schedule.spec;
    const { workdays: _workdays, onDayOff: _onDayOff, ...everyDay } = unbounded;
    const timeWith = (spec: ScheduleSpec) =>
      this.timesOn({ ...schedule, spec }, date).find((timeMs) => nominalMs === undefined || timeMs === nominalMs);
    const unboundedMs = timeWith(unbounded);
    if (unboundedMs !== undefined) return unboundedMs > endOf(schedule) ? 'afterEnd' : 'beforeStart';
    return timeWith(everyDay) === undefined ? 'notInTiming' : 'dayOff';
  }

  /** The timer may still fire a time that has just passed, for example after its jitter. */
  private isStillToCome({ decidedThroughMs, paused, spec }: ScheduleRecord, nominalMs: number): boolean {
    const delayMs = paused ? 0 : spec.jitterMs + ON_TIME_MS;
    return nominalMs > Math.max(decidedThroughMs, this.nowMs - delayMs);
  }

  private timesOn(schedule: ScheduleRecord, date: string): readonly number[] {
    return timesOnDate(this.times, schedule, date) ?? [];
  }
}

/** Returns the runs of a day to which a change gives a new obstacle, earliest first. */
export function lostRuns(before: DayOutlook, after: DayOutlook): NeededRun[] {
  return after.needed.filter(({ nominalMs, obstacle }) => {
    const same = before.needed.find((run) => run.nominalMs === nominalMs);
    return obstacle !== undefined && (same ? [same] : before.needed).every((run) => run.obstacle !== obstacle);
  });
}
