import type { NominalTimes } from '@synod/base';
import { CronError, KeptTimes, MovedTimes, parseTiming, WorkingDays } from '@synod/cron';
import type { ZonedTimes } from '@synod/cron';
import { firingTimeMs, hasReachedMaxRuns, ON_REQUEST_TIMING, successOwedAfterMs } from '@synod/jobs';
import type { DueSchedule, JobsView, ScheduleRecord, ScheduleSpec, WorkdaySet } from '@synod/jobs';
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
    if (days === undefined || times === NO_TIMES || record.spec.onDayOff !== undefined) return times;
    return days.filter(times, zoneOf(parseTiming(record.spec.timing)));
  }

  /** Returns those of the schedule's times `nominalMs` that fall on its days off. */
  daysOffAmong(record: ScheduleRecord, nominalMs: readonly number[]): readonly number[] {
    const days = this.workingDaysOf(record);
    if (days === undefined) return [];
    if (record.spec.onDayOff !== undefined) {
      // A clock change at midnight can push a moved run into a day off, so the day alone doesn't tell.
      const runs = this.of(record);
      return nominalMs.filter((timeMs) => runs.next(timeMs - 1) !== timeMs);
    }
    const timeZone = zoneOf(parseTiming(record.spec.timing));
    return nominalMs.filter((timeMs) => !days.includes(timeMs, timeZone));
  }

  /** Marks the due runs of a schedule that fall on its days off, which the state machine skips, or that were moved. */
  markDaysOff(record: ScheduleRecord, due: DueSchedule, nowMs: number): DueSchedule {
    if (record.spec.workdays === undefined) return due;
    const nextMs = due.more ? this.of(record).next(Math.max(...due.nominalMs)) : undefined;
    const more = nextMs !== undefined && firingTimeMs(record.scheduleId, record.spec, nextMs) <= nowMs;
    const dayOffMs = this.daysOffAmong(record, due.nominalMs);
    return { ...due, more, dayOffMs, ...this.originalDatesField(record, due.nominalMs) };
  }

  /** Returns the field `originalDates` of a command that fires these times, or no field if the schedule moves none. */
  originalDatesField(record: ScheduleRecord, nominalMs: readonly number[]): Pick<DueSchedule, 'originalDates'> {
    const times = record.spec.onDayOff && this.movedTimesOf(record, record.spec.onDayOff);
    return times === undefined ? {} : { originalDates: nominalMs.map((timeMs) => times.originalDateOf(timeMs)) };
  }

  /**
   * Returns the times at which the schedule is due, between its start and end. A schedule that moves its runs is due
   * only at the moved times. Returns no times if the schedule's timing can't be parsed, which happens if a newer version
   * of Synod wrote it.
   */
  withDaysOff(record: ScheduleRecord): NominalTimes {
    const times = hasMovedRuns(record) ? this.movedTimesOf(record, record.spec.onDayOff) : this.timingOf(record);
    return withinBounds(times, record);
  }

  /**
   * Returns the times that the timer decides next. Beside those of {@link withDaysOff}, they include the times on days
   * off whose previous working day has passed without a run for them, so that the ledger records them as skipped.
   */
  forTimer(record: ScheduleRecord): NominalTimes {
    const due = this.withDaysOff(record);
    if (record.spec.onDayOff !== 'previous') return due;
    const unmoved = withinBounds(this.movedTimesOf(record, undefined), record);
    const nextRunMs = due.next(record.decidedThroughMs) ?? Infinity;
    return {
      next(afterMs) {
        const unmovedMs = unmoved.next(afterMs) ?? Infinity;
        return unmovedMs < nextRunMs ? unmovedMs : due.next(afterMs);
      },
    };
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

  private timingOf({ spec: { timing } }: ScheduleRecord): ZonedTimes | undefined {
    if (timing === ON_REQUEST_TIMING) return undefined;
    try {
      return this.kept.of(timing);
    } catch (error) {
      if (error instanceof CronError) return undefined;
      throw error;
    }
  }

  /** Returns the schedule's times with those on days off moved `to` a working day, and without those that have run. */
  private movedTimesOf(record: ScheduleRecord, to: ScheduleSpec['onDayOff']): MovedTimes | undefined {
    const times = this.timingOf(record);
    const days = this.workingDaysOf(record);
    return times && new MovedTimes(times, to && days && { days, to }, record.progress);
  }

  private workingDaysOf({ spec: { workdays } }: ScheduleRecord): WorkingDays | undefined {
    const set = workdays === undefined ? undefined : this.view.workdaySet(workdays);
    if (set === undefined) return undefined;
    const days = this.keptDays.get(set) ?? new WorkingDays(set.days);
    this.keptDays.set(set, days);
    return days;
  }
}

/** Whether a schedule moves its runs from days off, or did so earlier. Its times then depend on more than its timing. */
export function hasMovedRuns({ spec, progress }: ScheduleRecord): boolean {
  return spec.onDayOff !== undefined || progress !== undefined;
}

/** Returns the time after which the schedule has no runs, because of its `endAtMs` or because it has had all of them. */
export function endOf({ spec, counts, decidedThroughMs }: ScheduleRecord): number {
  return Math.min(spec.endAtMs ?? Infinity, hasReachedMaxRuns(spec, counts) ? decidedThroughMs : Infinity);
}

function withinBounds(times: NominalTimes | undefined, record: ScheduleRecord): NominalTimes {
  if (times === undefined) return NO_TIMES;
  const { startAtMs = 0 } = record.spec;
  const endAtMs = endOf(record);
  return {
    next(afterMs) {
      const next = times.next(Math.max(afterMs, startAtMs - 1));
      return next === undefined || next > endAtMs ? undefined : next;
    },
  };
}
