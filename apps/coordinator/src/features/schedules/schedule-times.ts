import type { NominalTimes } from '@synod/base';
import { CronError, KeptTimes } from '@synod/cron';
import { successOwedAfterMs } from '@synod/jobs';
import type { ScheduleRecord } from '@synod/jobs';

const NO_TIMES: NominalTimes = { next: () => undefined };

/** A nominal time that has had no success yet, and when that makes its schedule late. */
export interface OwedSuccess {
  readonly nominalMs: number;
  readonly lateAtMs: number;
}

/** The nominal times of the schedules in the state. */
export class ScheduleTimes {
  private readonly kept = new KeptTimes();

  /** Within the schedule's bounds. None of a timing that a newer program wrote. */
  of({ spec: { timing, startAtMs = 0, endAtMs = Infinity } }: ScheduleRecord): NominalTimes {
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

  /** Undefined for a schedule that can't be late. A paused one can: a forgotten pause is one of the causes. */
  owed(record: ScheduleRecord): OwedSuccess | undefined {
    const { lateMs } = record.spec;
    if (lateMs === undefined) return undefined;
    const nominalMs = this.of(record).next(successOwedAfterMs(record));
    return nominalMs === undefined ? undefined : { nominalMs, lateAtMs: nominalMs + lateMs };
  }

  /** Undefined when it isn't late. */
  lateSinceMs(record: ScheduleRecord, nowMs: number): number | undefined {
    const lateAtMs = this.owed(record)?.lateAtMs ?? Infinity;
    return lateAtMs <= nowMs ? lateAtMs : undefined;
  }
}
