import { compareText } from '../../collections/compare.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { DayUse, RememberedRun } from '../../model/records/schedules/day-uses.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { Firing, JobId, JobRecord } from '../../model/records/jobs/job.js';
import { stepsOf } from '../../model/records/workflows/step-graph.js';
import { usesOfRun } from '../../model/records/schedules/uses-of-run.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { runWaitKey } from '../../model/tables/jobs/run-waits.js';
import { isSameTime, timeOfRun } from '../../services/run-days/remember-uses.js';
import { ChangedDays } from './changed-days.js';
import type { DayUser, Outdated, OutdatedRun, UsedDay } from './outdated.js';

interface UnfinishedRun extends Pick<JobEntry, 'jobId' | 'state'> {
  readonly firing: Firing;
  readonly uses: readonly DayUse[];
}

/** The reads of `JobsView` about outdated runs. They share what they find, so an object serves one applied slot. */
export class OutdatedReads {
  private readonly slot: number;
  private readonly changedDays: ChangedDays;
  private readonly unfinished = new Map<string, readonly UnfinishedRun[]>();

  constructor(private readonly state: JobsState) {
    this.slot = state.appliedSlot;
    this.changedDays = new ChangedDays(state);
  }

  get isCurrent(): boolean {
    return this.state.appliedSlot === this.slot;
  }

  outdatedRun(run: JobRecord): Outdated | undefined {
    const { state, spec, parts, firing } = run;
    if (parts === undefined || (FINAL_JOB_STATES.has(state) && state !== 'succeeded')) return undefined;
    const changed = this.changedDays.find(usesOfRun(state, stepsOf(spec), parts.notes));
    return changed && { ...changed, replaced: firing !== undefined && this.isReplaced(run, firing) };
  }

  outdatedRuns(scheduleId: string, fromDate = '', throughDate?: string): OutdatedRun[] {
    const { runUses } = this.state;
    const candidates = fromDate === throughDate ? [fromDate] : runUses.datesOf(scheduleId);
    const dates = candidates.filter((date) => date >= fromDate && date <= (throughDate ?? date));
    return dates.sort(compareText).flatMap((date) =>
      runUses.runsOn(scheduleId, date).flatMap(({ jobId, nominalMs, timeMs, uses }) => {
        const changed = this.changedDays.find(uses);
        if (changed === undefined) return [];
        const replaced = this.hasUnfinishedRun(scheduleId, date, timeMs);
        return { date, nominalMs, jobId, outdated: { ...changed, replaced } };
      }),
    );
  }

  possibleUsersOf(upstreamId: string): string[] {
    const { runUses, schedules } = this.state;
    return [...new Set([...schedules.dependentsOf(upstreamId), ...runUses.usersOf(upstreamId)])].sort(compareText);
  }

  datesWithRuns(scheduleId: string, fromDate = ''): string[] {
    const { runUses, schedules } = this.state;
    const remembered = runUses.datesOf(scheduleId).filter((date) => date >= fromDate);
    return [...new Set([...remembered, ...schedules.unfinishedDates(scheduleId, fromDate)])].sort(compareText);
  }

  usersOn(scheduleId: string, date: string, used: UsedDay): DayUser[] {
    const covers = (use: DayUse): boolean =>
      use.scheduleId === used.scheduleId && use.firstDate <= used.date && used.date <= use.lastDate;
    const unfinished = this.unfinishedRunsOn(scheduleId, date).filter(({ uses }) => uses.some(covers));
    const isListed = ({ jobId, uses }: RememberedRun): boolean =>
      uses.some(covers) && unfinished.every((run) => run.jobId !== jobId);
    const users: DayUser[] = [];
    for (const { jobId, nominalMs, timeMs } of this.state.runUses.runsOn(scheduleId, date).filter(isListed)) {
      const replaced = this.hasUnfinishedRun(scheduleId, date, timeMs);
      users.push({ scheduleId, date, nominalMs, jobId, state: 'succeeded', replaced });
    }
    for (const { jobId, state, firing } of unfinished) {
      const replaced = this.hasUnfinishedRun(scheduleId, date, timeOfRun(this.state, firing), jobId);
      users.push({ scheduleId, date, nominalMs: firing.nominalMs, jobId, state, replaced });
    }
    return users.sort((left, right) => left.nominalMs - right.nominalMs);
  }

  private isReplaced({ jobId, state }: JobRecord, firing: Firing): boolean {
    const { scheduleId, date, otherValues, noTime } = firing;
    if (date === undefined || otherValues || noTime) return false;
    const timeMs = timeOfRun(this.state, firing);
    if (state !== 'succeeded') return this.hasUnfinishedRun(scheduleId, date, timeMs, jobId);
    const latest = this.state.runUses.runsOn(scheduleId, date).find((run) => isSameTime(run.timeMs, timeMs));
    return (latest !== undefined && latest.jobId !== jobId) || this.hasUnfinishedRun(scheduleId, date, timeMs);
  }

  /** Whether a run for this time is unfinished. With `afterJobId`, only the runs that were created later count. */
  private hasUnfinishedRun(
    scheduleId: string,
    date: string,
    timeMs: number | undefined,
    afterJobId: JobId = '',
  ): boolean {
    return this.unfinishedRunsOn(scheduleId, date).some(
      ({ jobId, firing }) => jobId > afterJobId && isSameTime(timeOfRun(this.state, firing), timeMs),
    );
  }

  private unfinishedRunsOn(scheduleId: string, date: string): readonly UnfinishedRun[] {
    const { schedules } = this.state;
    if (!schedules.hasUnfinishedRunOn(scheduleId, date)) return [];
    const key = runWaitKey(scheduleId, date);
    const runs =
      this.unfinished.get(key) ?? Array.from(schedules.unfinishedRunsOn(scheduleId, date, Infinity), unfinishedRunOf);
    this.unfinished.set(key, runs);
    return runs;
  }
}

function unfinishedRunOf({ jobId, state, firing, parts }: JobEntry): UnfinishedRun {
  const uses = parts === undefined ? [] : usesOfRun(state, parts.steps, parts.runWaitNotes());
  return { jobId, state, firing: firing as Firing, uses };
}
