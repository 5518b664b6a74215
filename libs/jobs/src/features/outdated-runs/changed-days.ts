// Compares what runs have used with how those days stand now (ADR 0092). Nothing here affects what a command does.
import type { JobsState } from '../../model/jobs-state.js';
import { datesFrom, endOfMonth, nextDate } from '../../model/records/schedules/dates.js';
import { DAY_LETTERS, revisionOf } from '../../model/records/schedules/day-uses.js';
import type { DayUse } from '../../model/records/schedules/day-uses.js';
import { runWaitKey } from '../../model/tables/jobs/run-waits.js';
import { statusOfDay } from '../../services/run-days/schedule-day.js';
import type { DayStatus } from '../../services/run-days/schedule-day.js';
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

/**
 * The days of a use that lie in one month. The ranges of a schedule's runs overlap, so they share most of their spans,
 * and judging a run takes a step for each month instead of each day.
 */
interface Span {
  readonly days: readonly Day[];
  /** One of {@link DAY_LETTERS} for each day. Empty if all days were used. */
  readonly letters: string;
  /** No day has a later revision, so all uses from this order on have the same first change, `settledChange`. */
  readonly settledOrder: number;
  readonly settledChange: ChangedDay | undefined;
  /** Whether one of the span's inputs has an outdated run. Undefined until a search has reached the span. */
  hasOutdatedRun?: boolean;
}

/** A day or span whose inputs are being searched, and those of them that are left. */
interface Search {
  readonly node: Day | Span;
  readonly inputs: (Day | Span)[];
}

/** Finds the days that make runs outdated. It remembers its findings, so it is valid until the state changes. */
export class ChangedDays {
  private readonly days = new Map<string, Day>();
  private readonly spans = new Map<string, Span>();
  private readonly ranges = new Map<string, readonly Span[]>();

  constructor(private readonly state: JobsState) {}

  /** Returns the first of the used days that has changed, or else the first that has an outdated run. */
  find(uses: readonly DayUse[]): ChangedDay | undefined {
    return this.findDirect(uses) ?? this.findIndirect(uses);
  }

  private findDirect(uses: readonly DayUse[]): ChangedDay | undefined {
    for (const use of uses) {
      for (const { days, letters, settledOrder, settledChange } of this.spansOf(use)) {
        const changed = use.order >= settledOrder ? settledChange : firstChange(days, letters, use.order);
        if (changed !== undefined) return changed;
      }
    }
    return undefined;
  }

  private findIndirect(uses: readonly DayUse[]): ChangedDay | undefined {
    for (const use of uses) {
      const span = this.spansOf(use).find((input) => this.hasOutdatedRun(input));
      const day = span && inputsOf(span).find((input) => this.hasOutdatedRun(input));
      if (day !== undefined) return { scheduleId: day.scheduleId, date: day.date, cause: 'outdated' };
    }
    return undefined;
  }

  /** Searches depth-first with a stack of its own, because a schedule that waits for its yesterday forms long chains. */
  private hasOutdatedRun(start: Day | Span): boolean {
    const path = start.hasOutdatedRun === undefined ? [this.beginSearch(start)] : [];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const input = top.inputs.pop();
      if (input === undefined) path.pop();
      else if (input.hasOutdatedRun === undefined) path.push(this.beginSearch(input));
      if (input?.hasOutdatedRun) for (const { node } of path.splice(0)) node.hasOutdatedRun = true;
    }
    return start.hasOutdatedRun === true;
  }

  /** Marks the day or span as reached. A day with a directly outdated run needs no search of its inputs. */
  private beginSearch(node: Day | Span): Search {
    if ('days' in node) {
      node.hasOutdatedRun = false;
      return { node, inputs: inputsOf(node) };
    }
    const uses = this.state.runUses.runsOn(node.scheduleId, node.date).flatMap((run) => run.uses);
    node.hasOutdatedRun = this.findDirect(uses) !== undefined;
    if (node.hasOutdatedRun) return { node, inputs: [] };
    const ranges = new Set(uses.map((use) => this.spansOf(use)));
    return { node, inputs: [...ranges].flat() };
  }

  private spansOf({ scheduleId, firstDate, lastDate, days: letters = '' }: DayUse): readonly Span[] {
    const key = `${scheduleId} ${firstDate} ${lastDate} ${letters}`;
    const known = this.ranges.get(key);
    if (known !== undefined) return known;
    const spans: Span[] = [];
    let from = firstDate;
    let offset = 0;
    for (let through = endOfMonth(from); through < lastDate; through = endOfMonth(from)) {
      const length = Number(through.slice(8)) - Number(from.slice(8)) + 1;
      spans.push(this.span(scheduleId, from, through, letters.slice(offset, offset + length)));
      offset += length;
      from = nextDate(through);
    }
    spans.push(this.span(scheduleId, from, lastDate, letters.slice(offset)));
    this.ranges.set(key, spans);
    return spans;
  }

  private span(scheduleId: string, firstDate: string, lastDate: string, letters: string): Span {
    const key = `${scheduleId} ${firstDate} ${lastDate} ${letters}`;
    const known = this.spans.get(key);
    if (known !== undefined) return known;
    const days = datesFrom(firstDate, lastDate).map((date) => this.day(scheduleId, date));
    const settledOrder = Math.max(...days.map((day) => Math.max(day.revision, day.knownFromOrder)));
    const span = { days, letters, settledOrder, settledChange: firstChange(days, letters, settledOrder) };
    this.spans.set(key, span);
    return span;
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

/**
 * Returns the days that were really used and may still stand as succeeded. A day's run still stands when the day becomes
 * unknown: its month is forgotten, or it predates feature level 14 and its schedule now runs several times a day.
 */
function inputsOf({ days, letters }: Span): Day[] {
  return days.filter(({ status }, index) => {
    const isUsed = (letters[index] ?? DAY_LETTERS.used) === DAY_LETTERS.used;
    return isUsed && (status === 'succeeded' || status === 'unknown');
  });
}

function firstChange(days: readonly Day[], letters: string, order: number): ChangedDay | undefined {
  for (const [index, day] of days.entries()) {
    const cause = causeOf(order, letters[index] ?? DAY_LETTERS.used, day);
    if (cause !== undefined) return { scheduleId: day.scheduleId, date: day.date, cause };
  }
  return undefined;
}

function causeOf(order: number, letter: string, day: Day): OutdatedCause | undefined {
  const isOfDeletedSchedule = order < day.knownFromOrder;
  const hasRunSince = isOfDeletedSchedule || day.revision > order;
  // The steps behind a wait that went on as the first were told that there is no such day, whenever they began.
  if (letter === DAY_LETTERS.first) return day.status === 'succeeded' ? 'arrived' : undefined;
  if (letter === DAY_LETTERS.missing) return day.status === 'succeeded' && hasRunSince ? 'arrived' : undefined;
  if (day.status === 'succeeded') return hasRunSince ? 'ranAgain' : undefined;
  if (day.status === 'unfinished') return 'runsAgain';
  if (day.status === 'unknown') return day.revision > order ? 'failed' : undefined;
  // A schedule names only its last failures, so a day that has failed earlier is missing.
  return day.status === 'unsuccessful' || (day.status === 'missing' && !isOfDeletedSchedule) ? 'failed' : undefined;
}
