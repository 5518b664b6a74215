// Finds the runs that have to be repeated after days of a schedule have run again (ADR 0092). The search goes from day to
// day: from a day to the runs that have used it, and from each of those runs to its own day.
import { addDays, datesFrom } from '@synod/jobs';
import type { DayUser, JobId, JobSpec, JobsView, ScheduleRecord } from '@synod/jobs';
import { awaitedRangesOf } from './awaited-ranges.js';
import type { BackfillTime } from './backfill-times.js';
import { timesOnDate } from './day-times.js';
import { MAX_PLANNED_RUNS, RepairPlan } from './repair-plan.js';
import type { ScheduleTimes } from './schedule-times.js';

export interface DownstreamModules {
  readonly view: JobsView;
  readonly times: ScheduleTimes;
  readonly maySee: (job: JobSpec) => boolean;
  /** Lets other work run if this call has used up its time. Rejects if the call has ended. */
  readonly pace: () => Promise<void>;
}

export interface ChangingDay {
  readonly scheduleId: string;
  readonly date: string;
  /** True if the day is about to get a new run. Otherwise only the runs that are already outdated are repeated. */
  readonly getsRun: boolean;
}

/** Returns the run that the same call has already created for a time. */
export type EarlierRun = (scheduleId: string, time: BackfillTime) => JobId | undefined;

/** The most days that a count of outdated runs starts from. A schedule remembers fewer. */
export const MAX_COUNTED_DAYS = 1_200;

/** Counts the runs that are outdated once these days have run again, without those that `plan` already has. */
export async function countOutdated(
  modules: DownstreamModules,
  scheduleId: string,
  dates: readonly string[],
  plan = new RepairPlan(),
): Promise<number> {
  const days = dates.slice(-MAX_COUNTED_DAYS).map((date) => ({ scheduleId, date, getsRun: true }));
  await new DownstreamSearch(modules, plan).addRunsBehind(days);
  return plan.outdatedCount;
}

export class DownstreamSearch {
  private readonly pending: ChangingDay[] = [];
  /** For each day that the search has reached, whether it was taken to change. */
  private readonly reached = new Map<string, boolean>();
  /** For each user that was considered, whether the used day was taken to change. */
  private readonly considered = new Map<JobId, boolean>();
  private readonly checkedForOpenRuns = new Set<string>();
  /** By schedule and date, the succeeded runs that are outdated. A run with a range is a user of hundreds of days. */
  private readonly outdatedIds = new Map<string, ReadonlySet<JobId>>();
  private readonly records = new Map<string, ScheduleRecord | undefined>();

  constructor(
    private readonly modules: DownstreamModules,
    private readonly plan: RepairPlan,
    private readonly earlierRun: EarlierRun = () => undefined,
  ) {}

  /** Adds the runs to the plan. Stops once it has added more than {@link MAX_PLANNED_RUNS}. */
  async addRunsBehind(days: readonly ChangingDay[]): Promise<void> {
    const { view, pace } = this.modules;
    const maxSize = this.plan.size + MAX_PLANNED_RUNS;
    for (const day of days) this.reach(day);
    // The list grows during the loop. Going through it in order gives each run its shortest reason.
    for (const day of this.pending) {
      await pace();
      if (this.plan.size > maxSize) return;
      const changes = day.getsRun || view.scheduleDay(day.scheduleId, day.date).status === 'unfinished';
      await this.considerUsers(day, changes);
      for (const dependentId of view.dependentsOf(day.scheduleId)) {
        await pace();
        await this.considerWaitingDays(dependentId, day);
      }
    }
  }

  private reach(day: ChangingDay): void {
    const key = `${day.scheduleId} ${day.date}`;
    const known = this.reached.get(key);
    if (known === true || known === day.getsRun) return;
    this.reached.set(key, day.getsRun);
    this.pending.push(day);
  }

  private async considerUsers(used: ChangingDay, changes: boolean): Promise<void> {
    const { view, pace } = this.modules;
    for (const scheduleId of view.possibleUsersOf(used.scheduleId)) {
      await pace();
      for (const date of view.datesWithRuns(scheduleId, used.date)) {
        await pace();
        for (const user of view.usersOn(scheduleId, date, used)) this.considerUser(user, used, changes);
      }
    }
  }

  private considerUser(user: DayUser, used: ChangingDay, changes: boolean): void {
    const known = this.considered.get(user.jobId);
    if (known === true || known === changes) return;
    this.considered.set(user.jobId, changes);
    const record = this.recordOf(user.scheduleId);
    if (record === undefined) return;
    // The run that has replaced this one is a user itself, or has yet to read the day.
    const isNeeded = !user.replaced && (changes || this.isOutdated(user));
    const reason = isNeeded ? `uses ${used.scheduleId} of ${used.date}` : undefined;
    if (!this.consider(record, user, used, reason)) return;
    this.plan.outdatedCount += 1;
    if (user.state !== 'succeeded') this.plan.replacedUnfinishedRuns.push(user.jobId);
  }

  /** A run that has failed, or has yet to read a day, is no user of that day. Its schedule's definition leads to it. */
  private async considerWaitingDays(dependentId: string, awaited: ChangingDay): Promise<void> {
    const record = this.recordOf(dependentId);
    if (record === undefined) return;
    for (const { scheduleId, nearest, farthest } of awaitedRangesOf(record.spec.job)) {
      if (scheduleId !== awaited.scheduleId) continue;
      for (const date of datesFrom(addDays(awaited.date, nearest), addDays(awaited.date, farthest))) {
        const key = `${dependentId} ${date}`;
        if (this.checkedForOpenRuns.has(key)) continue;
        this.checkedForOpenRuns.add(key);
        await this.modules.pace();
        this.considerOpenRuns(record, date, awaited);
      }
    }
  }

  private considerOpenRuns(record: ScheduleRecord, date: string, awaited: ChangingDay): void {
    const { view, maySee } = this.modules;
    const { scheduleId } = record;
    const { run, openTimes } = view.scheduleDay(scheduleId, date);
    if (run === undefined) return;
    const wholeDay = { ...run, nominalMs: view.job(run.jobId)?.firing?.nominalMs ?? Date.parse(date) };
    for (const { jobId, nominalMs, state } of openTimes ?? [wholeDay]) {
      if (jobId === undefined) continue;
      const hasFailed = state === 'failed' || state === 'expired';
      const reason = hasFailed ? `has failed, and waits for ${awaited.scheduleId} of ${awaited.date}` : undefined;
      if (state !== 'cancelled') {
        this.consider(record, { date, nominalMs }, awaited, reason);
      } else if (view.isCancelledRepair(scheduleId, date, jobId)) {
        this.consider(record, { date, nominalMs }, awaited, 'was cancelled in an earlier repair');
      } else if (maySee(record.spec.job) && !this.isPlanned(record, { date, nominalMs })) {
        const { cancelledDays } = this.plan;
        cancelledDays.set(scheduleId, (cancelledDays.get(scheduleId) ?? new Set<string>()).add(date));
      }
    }
  }

  /**
   * Plans a run in the place of `old` if there is a `reason`, and goes on to its day in any case. Returns whether the
   * plan has got a run that doesn't exist yet.
   */
  private consider(record: ScheduleRecord, old: BackfillTime, used: ChangingDay, reason: string | undefined): boolean {
    const { scheduleId, spec } = record;
    if (!this.modules.maySee(spec.job)) {
      this.plan.hasHiddenRuns ||= reason !== undefined;
      return false;
    }
    if (spec.params?.some((parameter) => parameter.default === undefined)) {
      if (reason !== undefined) this.plan.needingValues.add(scheduleId);
      return false;
    }
    if (this.isPlanned(record, old)) return false;
    const time = this.timeOfRerun(record, old);
    const jobId = this.earlierRun(scheduleId, time);
    const getsRun = jobId === undefined && reason !== undefined;
    if (getsRun || jobId !== undefined) {
      this.plan.add(record, { ...time, jobId, reason: reason ?? `uses ${used.scheduleId} of ${used.date}` });
    }
    this.reach({ scheduleId, date: time.date, getsRun });
    return getsRun;
  }

  private isPlanned(record: ScheduleRecord, { date, nominalMs }: BackfillTime): boolean {
    const runs = this.plan.runsOn(record.scheduleId, date);
    if (runs.length === 0) return false;
    return runs.some((run) => run.nominalMs === nominalMs) || !this.hasSeveralTimes(record, date);
  }

  /** A run that stands for its whole day may have been triggered on another day, or have run at a former hour. */
  private timeOfRerun(record: ScheduleRecord, { date, nominalMs }: BackfillTime): BackfillTime {
    const timesMs = this.hasSeveralTimes(record, date) ? undefined : timesOnDate(this.modules.times, record, date);
    return { date, nominalMs: timesMs?.length === 1 ? (timesMs[0] as number) : nominalMs };
  }

  private hasSeveralTimes({ scheduleId }: ScheduleRecord, date: string): boolean {
    return this.modules.view.scheduleDay(scheduleId, date).openTimes !== undefined;
  }

  private isOutdated({ scheduleId, date, jobId, state }: DayUser): boolean {
    const { view } = this.modules;
    if (state === 'succeeded') return this.outdatedIdsOn(scheduleId, date).has(jobId);
    const run = view.job(jobId);
    return run !== undefined && view.outdatedRun(run) !== undefined;
  }

  private outdatedIdsOn(scheduleId: string, date: string): ReadonlySet<JobId> {
    const key = `${scheduleId} ${date}`;
    const jobIds =
      this.outdatedIds.get(key) ??
      new Set(this.modules.view.outdatedRuns(scheduleId, date, date).map(({ jobId }) => jobId));
    this.outdatedIds.set(key, jobIds);
    return jobIds;
  }

  private recordOf(scheduleId: string): ScheduleRecord | undefined {
    if (!this.records.has(scheduleId)) this.records.set(scheduleId, this.modules.view.schedule(scheduleId));
    return this.records.get(scheduleId);
  }
}
