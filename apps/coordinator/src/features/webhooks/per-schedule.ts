import type { JobsView } from '@synod/jobs';

/** The most schedules that have a value. Beyond that, the one whose value was set longest ago loses it. */
const MAX_SCHEDULES = 1_000;

/** A value in memory for each schedule that has a webhook. A value is forgotten with its schedule or webhook. */
export class PerSchedule<Value> {
  private readonly entries = new Map<string, { readonly createdAtMs: number; readonly value: Value }>();

  constructor(private readonly view: Pick<JobsView, 'schedule'>) {}

  get scheduleIds(): string[] {
    return [...this.entries.keys()];
  }

  get(scheduleId: string): Value | undefined {
    const entry = this.entries.get(scheduleId);
    if (entry === undefined || entry.createdAtMs === this.createdAtMsOf(scheduleId)) return entry?.value;
    this.entries.delete(scheduleId);
    return undefined;
  }

  /** Does nothing if there is no such webhook, so that requests to invented paths take no memory. */
  set(scheduleId: string, value: Value): void {
    const createdAtMs = this.createdAtMsOf(scheduleId);
    if (createdAtMs === undefined) return;
    this.entries.delete(scheduleId);
    this.entries.set(scheduleId, { createdAtMs, value });
    const [oldest] = this.entries.keys();
    if (oldest !== undefined && this.entries.size > MAX_SCHEDULES) this.entries.delete(oldest);
  }

  delete(scheduleId: string): void {
    this.entries.delete(scheduleId);
  }

  /** The time of creation tells a schedule from an earlier one with the same id. */
  private createdAtMsOf(scheduleId: string): number | undefined {
    const schedule = this.view.schedule(scheduleId);
    return schedule?.spec.webhook && schedule.createdAtMs;
  }
}
