// A wait stays finished when its day runs again. So the steps behind it look at the day once more, and get no job while
// the day is unfinished or has failed (ADR 0092).
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { rangeOfWait, wentOnAsFirst } from '../../model/records/schedules/awaited-run.js';
import type { AwaitedRun } from '../../model/records/schedules/awaited-run.js';
import { nextDate } from '../../model/records/schedules/dates.js';
import { revisionOf } from '../../model/records/schedules/day-uses.js';
import type { HeldBack, HoldingDay } from '../../model/records/schedules/day-uses.js';
import { graphOf, reachable } from '../../model/records/workflows/step-graph.js';
import type { ChildNote } from '../../model/records/workflows/workflow.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { chargeDays, openDays } from '../run-days/day-ranges.js';
import { statusOfDay } from '../run-days/schedule-day.js';
import { failHeldSteps, timeoutOfWait } from './held-steps.js';
import { awaitedByStep, stepsBefore, takeUses } from './take-uses.js';

interface Obstacles {
  readonly days: readonly HoldingDay[];
  /** The steps behind the waits of `days`. */
  readonly steps: ReadonlySet<number>;
}

/** Decides which steps of a run are held back. It serves one pass over the run's due steps, which `close` ends. */
export class StepGate {
  private readonly heldBefore: ReadonlySet<number>;
  private readonly setAside: number[] = [];
  private readonly created: number[] = [];
  private readonly checked: AwaitedRun[] = [];
  private obstacles: Obstacles | undefined = undefined;

  constructor(
    private readonly state: JobsState,
    private readonly entry: EntryContext,
    private readonly run: ParentEntry,
  ) {
    const reasons = new Map<number, string>();
    for (const { wait, scheduleId, date } of run.parts.heldBack?.days ?? []) {
      if (state.schedules.get(scheduleId) !== undefined) continue;
      reasons.set(wait, `it waited for ${date} of the schedule ${scheduleId}, which was deleted`);
    }
    failHeldSteps(state, run, reasons);
    this.heldBefore = new Set(run.parts.heldBack?.steps);
  }

  /** Whether an earlier pass has held the step back, and it still has to wait. Its conditions needn't be read again. */
  stillHolds(index: number): boolean {
    return this.heldBefore.has(index) && this.holds(index);
  }

  /** Whether a step that is otherwise ready has to wait. */
  holds(index: number): boolean {
    const { parts } = this.run;
    if (graphOf(parts.steps).before[index]?.length === 0 || isExempt(parts, index)) return false;
    return this.findObstacles().steps.has(index);
  }

  /** Passes over the run's first due step for the rest of this pass. */
  holdBack(index: number): void {
    this.run.parts.skipDueStep();
    this.setAside.push(index);
  }

  noteCreated(index: number): void {
    this.created.push(index);
  }

  close(): void {
    const { state, run } = this;
    run.parts.restoreDueSteps(this.setAside);
    takeUses(state, this.entry, run, this.created);
    // A pass that was postponed before it looked at any day leaves that to the next pass.
    if (this.obstacles === undefined && run.parts.resumeAtMs > 0) return;
    state.jobs.setHeldBack(run, this.heldBack());
    // Paying only now lets one look at the days serve all due steps.
    for (const awaited of this.checked) chargeDays(this.entry, awaited);
  }

  private heldBack(): HeldBack | undefined {
    const { parts } = this.run;
    const candidates = [...new Set([...this.heldBefore, ...this.setAside])];
    const steps = candidates.filter((index) => parts.states.get(index) === 'waiting' && this.holds(index));
    if (steps.length === 0) return undefined;
    const needed = stepsBefore(parts, steps);
    const days = this.findObstacles().days.filter(({ wait }) => needed.has(wait));
    return { steps: steps.sort((left, right) => left - right), days };
  }

  private findObstacles(): Obstacles {
    if (this.obstacles !== undefined) return this.obstacles;
    const { state, entry } = this;
    const { parts } = this.run;
    const { behind } = graphOf(parts.steps);
    const earlier = new Map(parts.heldBack?.days.map((day) => [day.wait, day]));
    const days: HoldingDay[] = [];
    for (const note of parts.runWaitNotes()) {
      const { index: wait, use } = note;
      const awaited = mayHold(this.run, note) && behind[wait]?.length !== 0 ? awaitedByStep(this.run, wait) : undefined;
      if (awaited === undefined) continue;
      this.checked.push(awaited);
      const heldDate = earlier.get(wait)?.date;
      const date =
        awaited.outcome === undefined
          ? dateUnderRepair(state, awaited, heldDate)
          : holdingDate(state, awaited, use?.order ?? Infinity, heldDate);
      if (date === undefined) continue;
      const timeoutMs = timeoutOfWait(parts, wait);
      const untilMs = earlier.get(wait)?.untilMs ?? entry.timeMs + timeoutMs;
      days.push({ wait, scheduleId: awaited.scheduleId, date, ...(timeoutMs > 0 && { untilMs }) });
    }
    const next = days.flatMap(({ wait }) => behind[wait] ?? []);
    this.obstacles = { days, steps: reachable(behind, next) };
    return this.obstacles;
  }
}

/**
 * Whether a wait's days can hold back the steps behind it. In a repair, that includes a wait which is skipped, or may be
 * skipped later in this pass, because nothing else keeps the run from going ahead of the repair's earlier runs.
 */
function mayHold({ firing, parts }: ParentEntry, { index, awaited, signal }: ChildNote): boolean {
  if (awaited?.outcome !== undefined) return awaited.outcome !== 'overridden';
  if (firing?.repairSlot === undefined || signal !== undefined) return false;
  return ['waiting', 'skipped'].includes(parts.states.get(index));
}

/** A skipped wait needs none of its days. Only one that is running holds steps back, and then until it has succeeded. */
function dateUnderRepair(state: JobsState, awaited: AwaitedRun, heldDate: string | undefined): string | undefined {
  const { scheduleId } = awaited;
  const { firstDate, lastDate } = rangeOfWait(awaited);
  if (state.schedules.get(scheduleId) === undefined) return undefined;
  if (heldDate !== undefined && statusOfDay(state, scheduleId, heldDate) !== 'succeeded') return heldDate;
  return state.schedules.unfinishedDates(scheduleId, firstDate, lastDate)[0];
}

/** A clean-up step is never held back, and nor is a step that handles the failure of another. */
function isExempt(parts: ChildrenEntry, index: number): boolean {
  const hasFailed = (needed: number): boolean =>
    ['failed', 'cancelled'].includes(parts.states.get(needed)) && !parts.hasAllowedFailure(needed);
  return parts.isCleanUp(index) || (graphOf(parts.steps).before[index] ?? []).some(hasFailed);
}

/**
 * Returns the earliest day of a finished wait that no longer stands as succeeded. Nothing is known against the days of a
 * deleted schedule, or against an unknown day, unless it has changed since `usedOrder` or is `heldDate`, which was
 * holding steps back already.
 */
function holdingDate(
  state: JobsState,
  awaited: AwaitedRun,
  usedOrder: number,
  heldDate: string | undefined,
): string | undefined {
  const { scheduleId } = awaited;
  const { firstDate, lastDate } = rangeOfWait(awaited);
  if (state.schedules.get(scheduleId) === undefined || wentOnAsFirst(awaited, lastDate)) return undefined;
  const revisions = state.dayRevisions.get(scheduleId);
  const fromDate = awaited.firstThrough === undefined ? firstDate : nextDate(awaited.firstThrough);
  for (const date of openDays(state, scheduleId, fromDate, lastDate)) {
    if (date === heldDate || statusOfDay(state, scheduleId, date) !== 'unknown') return date;
    if (revisions !== undefined && revisionOf(revisions, date) > usedOrder) return date;
  }
  return undefined;
}
