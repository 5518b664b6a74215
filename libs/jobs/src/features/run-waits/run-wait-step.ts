// A `wait` step with a schedule waits for that schedule's run of a day (ADR 0075). Whenever its workflow advances, the
// step looks at the day again. So waking a step only has to advance its workflow. A step with a range waits for one day at
// a time, and looks at all of its days when that day is there.
import { mayResumeAtOnce } from '../../life-cycle/turns.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { awaitedByTask, MAX_RANGES_PER_ENTRY } from '../../model/records/schedules/awaited-run.js';
import type { AwaitedRun } from '../../model/records/schedules/awaited-run.js';
import { lacksTurn } from '../../model/records/schedules/run-lanes.js';
import type { WaitTask } from '../../model/records/workflows/signal.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { WorkBudget } from '../../model/tables/backlog/work-budget.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { inputsOf } from '../../services/parameters/run-inputs.js';
import { chargeDays, checkWait } from '../../services/run-days/day-ranges.js';
import { outcomeOfWait } from '../../services/run-days/schedule-day.js';
import { deliverSignal } from '../signals/wait-step.js';
import { recordOutcome } from '../../services/used-days/take-uses.js';
import { beginNextRuns, resumeRun } from '../../life-cycle/next-runs.js';
import { awaitNextDay, beginWaitStep, endWaitStep } from '../../life-cycle/wait-steps.js';

/** Starts the new job of a step that waits for a run of a schedule. A kept signal ends it at once. */
export function beginRunWait(
  state: JobsState,
  entry: EntryContext,
  workflow: ParentEntry,
  index: number,
  task: WaitTask,
): void {
  const { parts } = workflow;
  const step = parts.live.get(index) as JobEntry;
  const date = inputsOf(workflow)?.date;
  if (date === undefined) {
    return endWaitStep(state, entry, step, `its run has no date, so it can't wait for a day of ${task.schedule}`);
  }
  const awaited = awaitedByTask(task, date);
  if (awaited.lastDate !== undefined) chargeDays(entry, awaited);
  parts.setAwaited(index, { ...awaited, date: checkWait(state, awaited, workflow.firing?.scheduleId).date });
  const { signal } = parts.noteOf(index);
  if (signal !== undefined) return deliverSignal(state, entry, workflow, index, signal);
  beginWaitStep(state, entry, step, task);
}

/**
 * Ends the workflow's steps whose days are there, as far as `budget` allows. If all of its unfinished steps have to keep
 * waiting for runs, the workflow gives up its turn. A step ends only while the workflow has its turn, so a day that is
 * run again in the meantime holds the step back.
 */
export function advanceRunWaits(
  state: JobsState,
  entry: EntryContext,
  workflow: ParentEntry,
  budget: WorkBudget,
): void {
  const { parts, firing } = workflow;
  const waits = [...parts.live].filter(([, step]) => step.waitReason === 'scheduleRun');
  waits.sort(([left], [right]) => left - right);
  let isIdle = (waits.length > 0 || parts.heldBack !== undefined) && waits.length === parts.live.size;
  for (const [index, step] of waits) {
    const awaited = step.part?.awaited as AwaitedRun;
    const isDeleted = state.schedules.get(awaited.scheduleId) === undefined;
    if (!isDeleted && outcomeOfWait(state, awaited, firing?.scheduleId) === undefined) continue;
    if (!isDeleted && awaited.lastDate !== undefined) {
      // The range is searched once the run has its turn.
      if (parts.turn === 'wanted') continue;
      if ((entry.searchedRanges ?? 0) >= MAX_RANGES_PER_ENTRY) return postpone(entry, workflow);
      entry.searchedRanges = (entry.searchedRanges ?? 0) + 1;
    }
    const checked = checkWait(state, awaited, firing?.scheduleId);
    const hasEnded = isDeleted || checked.outcome !== undefined;
    if (hasEnded) isIdle = false;
    if (checked.outcome !== undefined && !claimTurn(state, entry, workflow)) continue;
    if (budget.isSpent) return postpone(entry, workflow);
    budget.spend(step, () => {
      // The index finds the step by its date, which may change now.
      state.jobs.runWaits.remove(step);
      if (isDeleted) {
        endWaitStep(state, entry, step, `it waited for the schedule ${awaited.scheduleId}, which was deleted`);
      } else if (hasEnded) {
        recordOutcome(state, parts, index, checked);
        endWaitStep(state, entry, step);
      } else {
        parts.setAwaited(index, checked);
        awaitNextDay(state, step);
      }
    });
  }
  if (isIdle && parts.resumeAtMs === 0) giveUpTurn(state, entry, workflow, budget);
}

/** Returns whether the workflow has its turn. If it has given up its turn, it asks for it, and may get it at once. */
export function claimTurn(state: JobsState, entry: EntryContext, workflow: ParentEntry): boolean {
  const { parts, firing } = workflow;
  if (firing === undefined || !lacksTurn(parts.turn)) return true;
  if (mayResumeAtOnce(state, workflow)) {
    resumeRun(state, entry, workflow);
  } else {
    parts.turn = 'wanted';
    state.jobs.touch(workflow);
  }
  beginNextRuns(state, entry, firing.scheduleId);
  return !lacksTurn(parts.turn);
}

function giveUpTurn(state: JobsState, entry: EntryContext, workflow: ParentEntry, budget: WorkBudget): void {
  const { parts, firing } = workflow;
  if (firing === undefined || lacksTurn(parts.turn)) return;
  // The next run may give up the turn too, and so on through a whole backfill.
  if (budget.isSpent) return postpone(entry, workflow);
  budget.spendOn(workflow);
  parts.turn = 'givenUp';
  state.jobs.touch(workflow);
  beginNextRuns(state, entry, firing.scheduleId);
}

function postpone(entry: EntryContext, { parts }: ParentEntry): void {
  parts.resumeAtMs = entry.timeMs + 1;
}
