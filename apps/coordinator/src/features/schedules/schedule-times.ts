import type { NominalTimes } from '@synod/base';
import { CronError, KeptTimes } from '@synod/cron';
import { ON_REQUEST_TIMING, successOwedAfterMs } from '@synod/jobs';
import type { ScheduleRecord } from '@synod/jobs';

const NO_TIMES: NominalTimes = { next: () => undefined };

/** A scheduled time whose job has not succeeded yet, and the deadline after which the schedule counts as late. */
export interface OwedSuccess {
  readonly nominalMs: number;
  readonly lateAtMs: number;
}

/** Computes the times at which stored schedules are due, and caches their parsed cron expressions and intervals. */
export class ScheduleTimes {
  private readonly kept = new KeptTimes();

  /**
   * Returns the times at which the schedule is due, between its start and end. Returns no times if the schedule's
   * timing can't be parsed, which happens if a newer version of Synod wrote it.
   */
  of({ spec: { timing, startAtMs = 0, endAtMs = Infinity } }: ScheduleRecord): NominalTimes {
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
}
