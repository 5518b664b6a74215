import { Violation } from '../../common/violation.js';
import type { Day, Reading } from './day.js';
import { RULES } from './rules.js';
import type { Run } from './run.js';

/** Checks that no run of a repair goes on with the data that an earlier run of a repair was about to replace. */
export class RepairChecker {
  /** For each run of a repair and each of its waits, the days that were being repaired when the run was created. */
  private readonly awaited = new Map<string, ReadonlyMap<string, readonly Reading[]>>();
  /** For each run of a repair, how often its own day had changed when the run was created. */
  private readonly changesBefore = new Map<string, number>();

  add(run: Run, dayOf: (scheduleId: string, date: string) => Day): void {
    const { jobId, firing, steps } = run;
    if (firing?.repairSlot === undefined || firing.date === undefined) return;
    const byWait = new Map<string, readonly Reading[]>();
    for (const step of steps) {
      const wait = run.awaitedBy(step);
      const days = wait?.dates.map((date) => dayOf(wait.scheduleId, date)) ?? [];
      byWait.set(
        step.name,
        days.filter((day) => this.awaitsRepair(day)).map((day) => day.read(false)),
      );
    }
    this.awaited.set(jobId, byWait);
    this.changesBefore.set(jobId, dayOf(firing.scheduleId, firing.date).changes);
  }

  checkEndOfWait(run: Run, wait: string): void {
    if (run.wasRetried || run.isOverridden(wait)) return;
    for (const { day, changes } of this.awaited.get(run.jobId)?.get(wait) ?? []) {
      if (day.changes > changes || day.isForgotten || day.isUncertain) continue;
      throw new Violation(RULES.repair, `step ${wait} of ${run.jobId} went on with ${day.toString()}`);
    }
  }

  private awaitsRepair({ unfinished, changes }: Day): boolean {
    return [...unfinished].some((jobId) => this.changesBefore.get(jobId) === changes);
  }
}
