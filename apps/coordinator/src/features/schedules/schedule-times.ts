import type { NominalTimes } from '@synod/base';
import { CronError, KeptTimes, parseTiming, WorkingDays } from '@synod/cron';
import { firingTimeMs, ON_REQUEST_TIMING, successOwedAfterMs } from '@synod/jobs';
import type { DueSchedule, JobsView, ScheduleRecord, WorkdaySet } from '@synod/jobs';
import { zoneOf } from './schedule-timing.js';

const NO_TIMES: NominalTimes = { next: () => undefined };

/** A scheduled time whose job has not succeeded yet, and the deadline after which the schedule counts as late. */
export interface OwedSuccess {
  readonly nominalMs: number;
  readonly lateAtMs: number;
}

/** Computes the times at which stored schedules are due, and caches their parsed cron expressions and intervals. */
export class ScheduleTimes {
  private readonly kept = new KeptTimes();
  private readonly keptDays = new WeakMap<WorkdaySet, WorkingDays>();

  constructor(private readonly view: Pick<JobsView, 'workdaySet'>) {}

  /** Returns the times at which the schedule fires: those of {@link withDaysOff} that fall on working days. */
  of(record: ScheduleRecord): NominalTimes {
    const times = this.withDaysOff(record);
    const days = this.workingDaysOf(record);
    if (days === undefined || times === NO_TIMES) return times;
    return days.filter(times, zoneOf(parseTiming(record.spec.timing)));
  }

  /** Returns those of the schedule's times `nominalMs` that fall on its days off. */
  daysOffAmong(record: ScheduleRecord, nominalMs: readonly number[]): readonly number[] {
    const days = this.workingDaysOf(record);
    if (days === undefined) return [];
    const timeZone = zoneOf(parseTiming(record.spec.timing));
    return nominalMs.filter((timeMs) => !days.includes(timeMs, timeZone));
  }

  /** Marks the due runs of a schedule that fall on its days off, so that the state machine skips them. */
  markDaysOff(record: ScheduleRecord, due: DueSchedule, nowMs: number): DueSchedule {
    if (record.spec.workdays === undefined) return due;
    const nextMs = due.more ? this.of(record).next(Math.max(...due.nominalMs)) : undefined;
    const more = nextMs !== undefined && firingTimeMs(record.scheduleId, record.spec, nextMs) <= nowMs;
    return { ...due, more, dayOffMs: this.daysOffAmong(record, due.nominalMs) };
  }

  /**
   * Returns the times at which the schedule is due, between its start and end. Returns no times if the schedule's
   * timing can't be parsed, which happens if a newer version of Synod wrote it.
   */
  withDaysOff({ spec: { timing, startAtMs = 0, endAtMs = Infinity } }: ScheduleRecord): NominalTimes {
    if (timing === ON_REQUEST_TIMING) return NO_TIMES;
    try {
      const times = this.kept.of(timing);
      return {
        next(afterMs) {
          const next = times.next(Math.max(afterMs, startAtMs - 1));
          return next === undefined || next > endAtMs ? undefined : next;
        },
      };
    } catch (error) {
      if (error instanceof CronError) return NO_TIMES;
      throw error;
    }
  }

  /**
   * Returns the next scheduled run that has not succeeded yet, with the deadline after which the schedule counts as
   * late. Returns undefined if the schedule has no `lateMs` or no further runs. A paused schedule can become late too,
   * so that users get an alert if they forget to resume it.
   */
  owed(record: ScheduleRecord): OwedSuccess | undefined {
    const { lateMs } = record.spec;
    if (lateMs === undefined) return undefined;
    const nominalMs = this.of(record).next(successOwedAfterMs(record));
    return nominalMs === undefined ? undefined : { nominalMs, lateAtMs: nominalMs + lateMs };
  }

  /** Returns the time at which the schedule became late, or undefined if it isn't late. */
  lateSinceMs(record: ScheduleRecord, nowMs: number): number | undefined {
    const lateAtMs = this.owed(record)?.lateAtMs ?? Infinity;
    return lateAtMs <= nowMs ? lateAtMs : undefined;
  }

  private workingDaysOf({ spec: { workdays } }: ScheduleRecord): WorkingDays | undefined {
    const set = workdays === undefined ? undefined : this.view.workdaySet(workdays);
    if (set === undefined) return undefined;
    const days = this.keptDays.get(set) ?? new WorkingDays(set.days);
    this.keptDays.set(set, days);
    return days;
  }
}
