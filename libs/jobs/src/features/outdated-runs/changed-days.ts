// Compares what runs have used with how those days stand now (ADR 0092). Nothing here affects what a command does.
import type { JobsState } from '../../model/jobs-state.js';
import { datesFrom } from '../../model/records/dates.js';
import { DAY_LETTERS, revisionOf } from '../../model/records/day-uses.js';
import type { DayUse } from '../../model/records/day-uses.js';
import { runWaitKey } from '../../model/tables/jobs/run-waits.js';
import { statusOfDay } from '../run-days/schedule-day.js';
import type { DayStatus } from '../run-days/schedule-day.js';
import type { ChangedDay, OutdatedCause } from './outdated.js';

interface Day {
  readonly scheduleId: string;
  readonly date: string;
  readonly status: DayStatus;
  readonly revision: number;
  /** A use with a lower order was of a deleted schedule with the same id. */
  readonly knownFromOrder: number;
  /** Whether a remembered run of the day is outdated. Undefined until a search has reached the day. */
  hasOutdatedRun?: boolean;
}

/** A day whose inputs are being searched, and those of them that are left. */
interface Search {
  readonly day: Day;
  readonly inputs: Day[];
}

/** Finds the days that make runs outdated. It remembers its findings, so it is valid until the state changes. */
export class ChangedDays {
  private readonly days = new Map<string, Day>();
  private readonly ranges = new Map<string, readonly Day[]>();

  constructor(private readonly state: JobsState) {}

  /** Returns the first of the used days that has changed, or else the first that has an outdated run. */
  find(uses: readonly DayUse[]): ChangedDay | undefined {
    const changed = this.findDirect(uses);
    if (changed !== undefined) return changed;
    const day = this.inputsOf(uses).find((input) => this.hasOutdatedRun(input));
    return day && { scheduleId: day.scheduleId, date: day.date, cause: 'outdated' };
  }

  private findDirect(uses: readonly DayUse[]): ChangedDay | undefined {
    for (const use of uses) {
      for (const [index, day] of this.daysOfUse(use).entries()) {
        const cause = causeOf(use, use.days?.[index] ?? DAY_LETTERS.used, day);
        if (cause !== undefined) return { scheduleId: day.scheduleId, date: day.date, cause };
      }
    }
    return undefined;
  }

  /** Searches depth-first with a stack of its own, because a schedule that waits for its yesterday forms long chains. */
  private hasOutdatedRun(start: Day): boolean {
    const path: Search[] = [];
    const enter = (day: Day): void => {
      const uses = this.state.runUses.runsOn(day.scheduleId, day.date).flatMap((run) => run.uses);
      day.hasOutdatedRun = this.findDirect(uses) !== undefined;
      if (!day.hasOutdatedRun) path.push({ day, inputs: this.inputsOf(uses) });
    };
    if (start.hasOutdatedRun === undefined) enter(start);
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const input = top.inputs.pop();
      if (input === undefined) path.pop();
      else if (input.hasOutdatedRun === undefined) enter(input);
      if (input?.hasOutdatedRun) for (const { day } of path.splice(0)) day.hasOutdatedRun = true;
    }
    return start.hasOutdatedRun === true;
  }

  /**
   * Returns the days that were really used and may still stand as succeeded, each once. A day's run still stands when
   * the day becomes unknown: its month is forgotten, or it predates feature level 14 and its schedule now runs several
   * times a day.
   */
  private inputsOf(uses: readonly DayUse[]): Day[] {
    const inputs = new Set<Day>();
    for (const use of uses) {
      for (const [index, day] of this.daysOfUse(use).entries()) {
        const isUsed = (use.days?.[index] ?? DAY_LETTERS.used) === DAY_LETTERS.used;
        if (isUsed && (day.status === 'succeeded' || day.status === 'unknown')) inputs.add(day);
      }
    }
    return [...inputs];
  }

  private daysOfUse({ scheduleId, firstDate, lastDate }: DayUse): readonly Day[] {
    const key = `${scheduleId} ${firstDate} ${lastDate}`;
    const days = this.ranges.get(key) ?? datesFrom(firstDate, lastDate).map((date) => this.day(scheduleId, date));
    this.ranges.set(key, days);
    return days;
  }

  private day(scheduleId: string, date: string): Day {
    const key = runWaitKey(scheduleId, date);
    const day = this.days.get(key) ?? readDay(this.state, scheduleId, date);
    this.days.set(key, day);
    return day;
  }
}

function readDay(state: JobsState, scheduleId: string, date: string): Day {
  const revisions = state.dayRevisions.get(scheduleId);
  return {
    scheduleId,
    date,
    status: statusOfDay(state, scheduleId, date),
    revision: revisions === undefined ? 0 : revisionOf(revisions, date),
    knownFromOrder: revisions?.order ?? Infinity,
  };
}

function causeOf({ order }: DayUse, letter: string, day: Day): OutdatedCause | undefined {
  const isOfDeletedSchedule = order < day.knownFromOrder;
  const hasRunSince = isOfDeletedSchedule || day.revision > order;
  // The steps behind a wait that went on as the first were told that there is no such day, whenever they began.
  if (letter === DAY_LETTERS.first) return day.status === 'succeeded' ? 'arrived' : undefined;
  if (letter === DAY_LETTERS.signalled) return day.status === 'succeeded' && hasRunSince ? 'arrived' : undefined;
  if (day.status === 'succeeded') return hasRunSince ? 'ranAgain' : undefined;
  if (day.status === 'unfinished') return 'runsAgain';
  if (day.status === 'unknown') return day.revision > order ? 'failed' : undefined;
  // A schedule names only its last failures, so a day that has failed earlier is missing.
  return day.status === 'unsuccessful' || (day.status === 'missing' && !isOfDeletedSchedule) ? 'failed' : undefined;
}
