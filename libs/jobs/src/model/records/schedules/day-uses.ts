// What a run has used of the days that it waited for (ADR 0092). Everything in this file is available since feature
// level 14, unless it names a later level.
import { added, count, integer, only, optional, text } from '../../../record-declarations/cells.js';
import { hashedOnce, list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

/** The letters of `WaitUse.days`. They are stored on disk, so they must not change. */
export const DAY_LETTERS = { used: 'u', first: 'f', missing: 's' } as const;

const useFields = {
  /** The state's order counter at the time of the use. A day with a higher revision has changed since. */
  order: count,
  /** One of {@link DAY_LETTERS} for each awaited day, earliest first. Absent if the run went on without none of them. */
  days: optional(text),
};

export const waitUse = record({
  ...useFields,
  /** Set once a step behind the wait has got its job. Until then, `order` is that of the wait's end. */
  isRead: optional(only(true)),
});
/** When a run has used the days of one of its `wait` steps. */
export type WaitUse = ValueOf<typeof waitUse>;

const dayUse = record({ scheduleId: text, firstDate: text, lastDate: text, ...useFields });
/** A {@link WaitUse} together with the days that it is about. */
export type DayUse = ValueOf<typeof dayUse>;

const rememberedRun = record({
  jobId: text,
  nominalMs: integer,
  /** The time that the run stands for. Absent if it stands for its whole day. */
  timeMs: optional(integer),
  /** Empty if the run has not succeeded. */
  uses: list(dayUse),
});
export type RememberedRun = ValueOf<typeof rememberedRun>;

const runEnding = record({
  jobId: text,
  /** The time that the run stands for. Absent if it stands for its whole day. */
  timeMs: optional(integer),
  endedSlot: count,
  /**
   * Set if the run was cancelled. The repairs that were planned from this slot until `endedSlot` have relied on the run.
   * It is the slot that created the run, or 0 for a run of a repair, because a repair takes over the waiting runs of others.
   */
  reliedOnFromSlot: optional(count),
});
/** A cancelled run that no other has made up for, or a run of a repair that has ended before the rest of its day. */
export type RunEnding = ValueOf<typeof runEnding>;

export function isCancellation({ reliedOnFromSlot }: RunEnding): boolean {
  return reliedOnFromSlot !== undefined;
}

export function isCancelledRepair({ reliedOnFromSlot }: RunEnding): boolean {
  return reliedOnFromSlot === 0;
}

export const rememberedDay = record({
  scheduleId: text,
  date: text,
  runs: list(hashedOnce(rememberedRun)),
  /** At most one for each time, and never empty. Available since feature level 15. */
  endings: added(list(hashedOnce(runEnding)), 'endings'),
});
/** The last run to finish for each time of a day, earliest time first. */
export type RememberedDay = ValueOf<typeof rememberedDay>;

export const dayRevisions = record({
  /** The state's order counter when the schedule was first used. An earlier use was of a deleted schedule. */
  order: count,
  scheduleId: text,
  /** Each month has the revisions of its 31 days. A day that has not changed since `order` has the revision 0. */
  months: list(hashedOnce(record({ month: text, revisions: list(count) }))),
});
/** For each remembered day of a schedule, the state's order counter when a run last changed the day. */
export type DayRevisions = ValueOf<typeof dayRevisions>;

const holdingDay = record({
  /** The index of the `wait` step that has waited for the day. */
  wait: count,
  scheduleId: text,
  date: text,
  /** When the steps behind the wait fail. Absent if the wait has no timeout. */
  untilMs: optional(count),
});
/** A day that no longer stands as succeeded, although the wait for it has ended. */
export type HoldingDay = ValueOf<typeof holdingDay>;

export const heldBack = record({
  /** The indexes of the steps, in ascending order. */
  steps: list(count),
  /** The earliest such day of each wait that one of those steps depends on, in the order of the waits. */
  days: list(holdingDay),
});
/** The steps of a run that would get their jobs, but for the days that they depend on. Neither list is empty. */
export type HeldBack = ValueOf<typeof heldBack>;

export function revisionOf({ months }: DayRevisions, date: string): number {
  return months.find(({ month }) => date.startsWith(month))?.revisions[Number(date.slice(8)) - 1] ?? 0;
}

/** Sets the revision of a day, and keeps only the revisions of `keptMonths`. */
export function withRevision(
  before: DayRevisions,
  date: string,
  revision: number,
  keptMonths: readonly string[],
): DayRevisions {
  const months = keptMonths.flatMap((month) => {
    const known = before.months.find((other) => other.month === month);
    if (!date.startsWith(month)) return known ?? [];
    const revisions = known?.revisions ?? new Array<number>(31).fill(0);
    return { month, revisions: revisions.with(Number(date.slice(8)) - 1, revision) };
  });
  return { ...before, months };
}
