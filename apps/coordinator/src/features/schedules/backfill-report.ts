import type { BackfillQuery } from '@synod/contracts';
import type { Coverage } from './missing-times.js';
import type { PlannedRun } from './repair-plan.js';

const MAX_LISTED_RUNS = 1_000;

interface ListedPlan {
  readonly scheduleId: string;
  count: number;
  readonly runs: { nominalMs: number; date: string; reason: string; jobId: string }[];
}

export interface BackfillResult extends Partial<Record<Coverage, number>> {
  readonly fired: number;
  readonly skipped: number;
  readonly firstFiredMs: number | undefined;
  readonly lastFiredMs: number | undefined;
  readonly plan: ListedPlan[];
  readonly warnings: string[];
}

/** Collects the response to a backfill. */
export class BackfillReport {
  readonly warnings: string[] = [];
  private readonly counts = { fired: 0, skipped: 0 };
  private readonly leftOut = { succeeded: 0, unfinished: 0 };
  private readonly plans = new Map<string, ListedPlan>();
  private firstFiredMs: number | undefined;
  private lastFiredMs: number | undefined;

  constructor(private readonly query: BackfillQuery) {}

  /** Counts a run. Call it in the order in which the runs are to be listed. */
  add(scheduleId: string, { nominalMs, date, reason = '', jobId = '' }: PlannedRun): void {
    this.counts.fired += 1;
    if (scheduleId === this.query.scheduleId) {
      this.firstFiredMs ??= nominalMs;
      this.lastFiredMs = nominalMs;
    }
    if (!this.query.downstream && !this.query.dryRun) return;
    const plan = this.plans.get(scheduleId) ?? { scheduleId, count: 0, runs: [] };
    this.plans.set(scheduleId, plan);
    plan.count += 1;
    if (plan.runs.length < MAX_LISTED_RUNS) plan.runs.push({ nominalMs, date, reason, jobId });
  }

  skipDaysOff(count: number): void {
    this.counts.skipped += count;
  }

  leaveOut(coverage: Coverage): void {
    this.leftOut[coverage] += 1;
  }

  result(): BackfillResult {
    return {
      ...this.counts,
      ...(this.query.missing && this.leftOut),
      firstFiredMs: this.firstFiredMs,
      lastFiredMs: this.lastFiredMs,
      plan: [...this.plans.values()],
      warnings: this.warnings,
    };
  }
}
