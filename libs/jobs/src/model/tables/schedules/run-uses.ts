import { isCancellation } from '../../records/schedules/day-uses.js';
import type { RememberedDay, RememberedRun, RunEnding } from '../../records/schedules/day-uses.js';
import { KeyedRow } from '../../rows/keyed-rows.js';
import type { RowTable } from '../../rows/rows.js';

// The limits and charges below affect what log commands do, so changing one needs a new feature level.

/** As many days as the 36 months have for which a schedule remembers its successes. */
export const MAX_REMEMBERED_DAYS = 36 * 31;
/** A day of a schedule that runs every minute has this many times if it lasts 25 hours. */
export const MAX_REMEMBERED_TIMES = 1_500;
/** These two limits hold a year of hourly runs with five waits each. */
export const MAX_REMEMBERED_RUNS = 10_000;
export const MAX_REMEMBERED_USES = 50_000;

/** About what a day, a run and a use take on the heap. */
const DAY_BYTES = 250;
const RUN_BYTES = 200;
const USE_BYTES = 150;

interface OfSchedule {
  readonly days: Map<string, KeyedRow<RememberedDay>>;
  readonly cancelledDates: Set<string>;
  runCount: number;
  useCount: number;
}

/** What the latest runs of each schedule have used. The history may drop those runs, so the state keeps this. */
export class RunUses {
  /** An estimate of the table's memory. */
  bytes = 0;
  private readonly bySchedule = new Map<string, OfSchedule>();
  /** Counts the uses by the schedule that was used, and then by the schedule whose runs have used it. */
  private readonly useCounts = new Map<string, Map<string, number>>();

  constructor(private readonly rows: RowTable<KeyedRow<RememberedDay>>) {}

  runsOn(scheduleId: string, date: string): readonly RememberedRun[] {
    return this.bySchedule.get(scheduleId)?.days.get(date)?.value.runs ?? [];
  }

  endingsOn(scheduleId: string, date: string): readonly RunEnding[] {
    return this.bySchedule.get(scheduleId)?.days.get(date)?.value.endings ?? [];
  }

  /** Returns the dates with a cancellation among their endings, in an order that may differ between replicas. */
  cancelledDatesOf(scheduleId: string): string[] {
    return [...(this.bySchedule.get(scheduleId)?.cancelledDates ?? [])];
  }

  setEndings(scheduleId: string, date: string, endings: readonly RunEnding[]): void {
    const runs = this.runsOn(scheduleId, date);
    this.set({ scheduleId, date, runs, ...(endings.length > 0 && { endings }) });
    if (runs.length + endings.length === 0) this.drop(this.ensure(scheduleId), date);
  }

  /** Returns the remembered dates of a schedule, in an order that may differ between replicas. */
  datesOf(scheduleId: string): string[] {
    return [...(this.bySchedule.get(scheduleId)?.days.keys() ?? [])];
  }

  scheduleIds(): IterableIterator<string> {
    return this.bySchedule.keys();
  }

  /** Returns the schedules whose remembered runs have used `upstreamId`, in an order that may differ between replicas. */
  usersOf(upstreamId: string): string[] {
    return [...(this.useCounts.get(upstreamId)?.keys() ?? [])];
  }

  /** Replaces the runs of a day. While the schedule is over a limit, the earliest of its other days is dropped. */
  set(day: RememberedDay): void {
    const schedule = this.ensure(day.scheduleId);
    const known = schedule.days.get(day.date);
    if (known === undefined) {
      this.rows.add(this.file(day));
    } else {
      this.count(schedule, withoutRunsOf(known.value, day), -1);
      this.count(schedule, withoutRunsOf(day, known.value), 1);
      known.value = day;
      this.rows.change(known);
    }
    if (!isOverLimit(schedule)) return;
    const others = [...schedule.days.keys()].filter((date) => date !== day.date).sort();
    for (const date of [...others, day.date]) if (isOverLimit(schedule)) this.drop(schedule, date);
  }

  forgetSchedule(scheduleId: string): void {
    const schedule = this.bySchedule.get(scheduleId);
    if (schedule === undefined) return;
    for (const date of schedule.days.keys()) this.drop(schedule, date);
    this.bySchedule.delete(scheduleId);
  }

  /** Restores a day from a checkpoint. Returns undefined if the day already exists. */
  restore(day: RememberedDay): KeyedRow<RememberedDay> | undefined {
    return this.ensure(day.scheduleId).days.has(day.date) ? undefined : this.file(day);
  }

  private ensure(scheduleId: string): OfSchedule {
    let schedule = this.bySchedule.get(scheduleId);
    if (schedule === undefined) {
      schedule = { days: new Map(), cancelledDates: new Set(), runCount: 0, useCount: 0 };
      this.bySchedule.set(scheduleId, schedule);
    }
    return schedule;
  }

  private file(day: RememberedDay): KeyedRow<RememberedDay> {
    const schedule = this.ensure(day.scheduleId);
    const row = new KeyedRow(day);
    schedule.days.set(day.date, row);
    this.count(schedule, day, 1);
    return row;
  }

  private drop(schedule: OfSchedule, date: string): void {
    const row = schedule.days.get(date) as KeyedRow<RememberedDay>;
    schedule.days.delete(date);
    this.count(schedule, row.value, -1);
    this.rows.remove(row);
  }

  private count(schedule: OfSchedule, day: RememberedDay, sign: 1 | -1): void {
    const { scheduleId: userId, date, runs, endings = [] } = day;
    if (sign > 0 && endings.some(isCancellation)) schedule.cancelledDates.add(date);
    else schedule.cancelledDates.delete(date);
    schedule.runCount += sign * runs.length;
    this.bytes += sign * (DAY_BYTES + (runs.length + endings.length) * RUN_BYTES);
    for (const { scheduleId, days = '' } of runs.flatMap(({ uses }) => uses)) {
      schedule.useCount += sign;
      this.bytes += sign * (USE_BYTES + days.length);
      const users = this.useCounts.get(scheduleId) ?? new Map<string, number>();
      const count = (users.get(userId) ?? 0) + sign;
      if (count === 0) users.delete(userId);
      else users.set(userId, count);
      if (users.size === 0) this.useCounts.delete(scheduleId);
      else this.useCounts.set(scheduleId, users);
    }
  }
}

/** A day changes by one run at a time, so its other runs need not be counted again. */
function withoutRunsOf(day: RememberedDay, other: RememberedDay): RememberedDay {
  const shared = new Set(other.runs);
  return { ...day, runs: day.runs.filter((run) => !shared.has(run)) };
}

function isOverLimit({ days, runCount, useCount }: OfSchedule): boolean {
  return days.size > MAX_REMEMBERED_DAYS || runCount > MAX_REMEMBERED_RUNS || useCount > MAX_REMEMBERED_USES;
}
