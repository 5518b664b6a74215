import { cancelUnfinished, isCancelNeeded } from '../../life-cycle/cancel.js';
import type { EntryContext } from '../../model/entry-context.js';
import { emitJobEvent } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { budgetFor } from '../../model/entry-budget.js';
import { continueChange } from './change-parent.js';
import { runCleanUp } from './clean-up.js';
import { createArrayTasks, createKeyedItems, createSteps, createWorkflowItems } from './create-children.js';
import { countFatalFailures } from './fatal-failures.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { upstreamsOf } from '../../model/records/schedules/upstreams.js';
import { cancelWithUpstream, mayCheckUpstreams } from '../run-waits/cancel-with-upstream.js';
import { advanceRunWaits } from '../run-waits/run-wait-step.js';
import { failParent, finishParent } from '../../life-cycle/end-parent.js';
import { isStopping } from '../../model/records/jobs/phase.js';
import { takesKeyFromItem } from '../../services/parameters/limit-key-paths.js';

/**
 * Updates each workflow or array job (a "parent") whose child jobs were affected by the last command. The parent
 * creates its next child jobs, cancels its remaining ones, or finishes. This runs once after each command, so a command
 * that finishes a thousand children updates their parent only once. If updating one parent affects another, the loop
 * handles that parent too. The parents that exceed the log entry's budget are left to their timers.
 */
export function advanceParents(state: JobsState, entry: EntryContext): void {
  const { changed } = state.parents;
  if (changed.size === 0) return;
  const budget = budgetFor(state, entry, 'parents');
  for (const parent of changed) {
    changed.delete(parent);
    if (parent.state !== 'running') continue;
    entry.subject = parent;
    if (budget.isSpent || !mayCheckUpstreams(entry, parent)) postpone(state, entry, parent);
    else budget.spend(parent, () => advance(state, entry, parent));
  }
}

/** An earlier time stays, or a parent that changes in every entry would never be due. */
function postpone(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts } = parent;
  parts.resumeAtMs = Math.min(parts.resumeAtMs || Infinity, entry.timeMs + 1);
  state.jobs.touch(parent);
}

function advance(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts, spec } = parent;
  const maxFailed = spec.array?.maxFailed || Infinity;
  if (parts.states.counts.failed - parts.failedBefore >= maxFailed)
    failParent(entry, parent, `${maxFailed} failed, which is its maxFailed`);
  parts.resumeAtMs = 0;
  cancelWithUpstream(state, entry, parent);
  if (isStopping(parent)) cancelRest(state, entry, parent);
  else if (parts.steps.length > 0) createSteps(state, entry, parent);
  else if (spec.task.kind === 'workflow') createWorkflowItems(state, entry, parent);
  else if (takesKeyFromItem(spec)) createKeyedItems(state, entry, parent);
  else createArrayTasks(state, entry, parent);
  if (upstreamsOf(spec).length > 0) advanceRunWaits(state, entry, parent, budgetFor(state, entry, 'children'));
  continueChange(state, entry, parent);
  if (parts.states.counts.waiting + parts.live.size > 0 || parts.resumeAtMs > 0) {
    state.jobs.touch(parent);
    if (parts.live.size > 0 || parts.heldBack !== undefined)
      emitJobEvent(entry, parent, { type: 'jobProgressed', jobId: parent.jobId });
    return;
  }
  finishParent(state, entry, parent, countFatalFailures(state.parents, parent));
}

/**
 * Cancels all unfinished child jobs, except for a workflow's clean-up steps. Those that don't fit into this log entry
 * are left to the parent's timer, and no worker gets them meanwhile.
 */
function cancelRest(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts, jobId, terminated } = parent;
  parts.stop(entry.timeMs);
  state.jobs.setHeldBack(parent, undefined);
  const reason = parts.failure === '' ? `${jobId} was cancelled` : `${jobId} has failed: ${parts.failure}`;
  const notYetCancelled = [...parts.live].filter(
    ([index, job]) => !parts.isCleanUp(index) && isCancelNeeded(job, terminated),
  );
  notYetCancelled.sort(([left], [right]) => left - right);
  const budget = budgetFor(state, entry, 'children');
  for (const [, job] of notYetCancelled) {
    if (budget.isSpent) {
      parts.resumeAtMs = entry.timeMs + 1;
      return;
    }
    budget.spend(job, () => cancelUnfinished(state, entry, job, reason, terminated));
  }
  if (parts.stoppedAtMs > 0) runCleanUp(state, entry, parent);
}
