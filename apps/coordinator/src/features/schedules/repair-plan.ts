import { upstreamsFirst, upstreamsOf } from '@synod/jobs';
import type { JobId, JobsView, ScheduleRecord } from '@synod/jobs';
import { inOrderOfTime } from './backfill-times.js';
import type { BackfillTime } from './backfill-times.js';

/**
 * The most times in a backfill or a repair. It bounds the plan's memory, the keys that the runs store, and the harm of a
 * mistyped date.
 */
export const MAX_PLANNED_RUNS = 10_000;

export interface PlannedRun extends BackfillTime {
  /** Why the run is needed. Undefined for a time that was asked for. */
  readonly reason?: string;
  /** Set once the run exists. In a repeated call, that may be so from the start. */
  jobId?: JobId | undefined;
}

export interface PlannedSchedule {
  readonly record: ScheduleRecord;
  readonly runs: readonly PlannedRun[];
}

/** The runs that a repair fires, and the schedules whose runs it has to leave. */
export class RepairPlan {
  size = 0;
  /** How many of the runs take the place of a run that is outdated, or will be. */
  outdatedCount = 0;
  /** True if a schedule that the caller can't read has a run to repeat. */
  hasHiddenRuns = false;
  /** The schedules with a run to repeat that have a parameter without a default. */
  readonly needingValues = new Set<string>();
  /** By schedule, the days that stay unsuccessful because their runs were cancelled. */
  readonly cancelledDays = new Map<string, Set<string>>();
  /** The unfinished runs that have used the old data, and get a new run behind them. */
  readonly replacedUnfinishedRuns: JobId[] = [];
  private readonly schedules = new Map<string, { record: ScheduleRecord; days: Map<string, PlannedRun[]> }>();

  add(record: ScheduleRecord, run: PlannedRun): void {
    const planned = this.schedules.get(record.scheduleId) ?? { record, days: new Map<string, PlannedRun[]>() };
    this.schedules.set(record.scheduleId, planned);
    const runs = planned.days.get(run.date) ?? [];
    planned.days.set(run.date, runs);
    runs.push(run);
    this.size += 1;
  }

  runsOn(scheduleId: string, date: string): readonly PlannedRun[] {
    return this.schedules.get(scheduleId)?.days.get(date) ?? [];
  }

  datesOf(scheduleId: string): string[] {
    return [...(this.schedules.get(scheduleId)?.days.keys() ?? [])].sort();
  }

  /** Returns the runs in the order in which they must be created, so that each finds the days that it uses unfinished. */
  inOrder(view: Pick<JobsView, 'schedule'>): PlannedSchedule[] {
    const upstreamsOfSchedule = (scheduleId: string) => {
      const record = view.schedule(scheduleId);
      return record === undefined ? [] : upstreamsOf(record.spec.job);
    };
    return upstreamsFirst([...this.schedules.keys()].sort(), upstreamsOfSchedule).flatMap((scheduleId) => {
      const planned = this.schedules.get(scheduleId);
      if (planned === undefined) return [];
      return { record: planned.record, runs: [...planned.days.values()].flat().sort(inOrderOfTime) };
    });
  }
}
