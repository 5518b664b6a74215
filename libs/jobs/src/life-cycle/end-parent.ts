// How a workflow, array or broadcast (a "parent") stops and ends. `features/workflows` creates and cancels its child jobs.
import { assert } from '@synod/base';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { phaseOf } from '../model/records/jobs/phase.js';
import type { ChildrenEntry } from '../model/storage/children-entry.js';
import type { ParentEntry } from '../model/tables/jobs/parents.js';
import { extendsRunTimeout } from '../services/run-days/wait-timeouts.js';
import { timeOutHeldSteps } from '../services/used-days/held-steps.js';
import { finishJob } from './finish-job.js';

/** Makes a running parent fail. It cancels its child jobs when it next advances. An earlier failure stays. */
export function failParent(entry: EntryContext, parent: ParentEntry, reason: string): void {
  entry.transitions?.note(parent, 'parentFailed');
  parent.parts.failure ||= reason;
}

/** Handles the timer of a running parent, which may be its timeout. */
export function fireParentTimer(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts, spec } = parent;
  const isDue = parts.deadlineMs > 0 && parts.deadlineMs <= entry.timeMs;
  if (isDue && parts.stoppedAtMs > 0) {
    // This deadline belongs to a clean-up step. `runCleanUp` cancels that step, and sets the next deadline.
    parts.deadlineMs = 0;
  } else if (isDue && extendsRunTimeout(state, parent)) {
    parts.deadlineMs = entry.timeMs + spec.startToCloseTimeoutMs;
  } else if (isDue) {
    entry.transitions?.note(parent, 'parentFailed');
    parts.failure = `it ran longer than ${spec.startToCloseTimeoutMs} ms`;
    parts.stop(entry.timeMs);
  }
  timeOutHeldSteps(state, parent, entry.timeMs);
  parts.resumeAtMs = 0;
  state.jobs.touch(parent);
  state.parents.changed.add(parent);
}

/** Finishes a parent whose child jobs have all ended. `fatalFailures` counts those that failed or were cancelled. */
export function finishParent(state: JobsState, entry: EntryContext, parent: ParentEntry, fatalFailures: number): void {
  entry.transitions?.note(parent, 'childrenEnded');
  const { parts } = parent;
  // If no child job failed or was cancelled, all the work is done. The workflow or array then succeeds, even if it was
  // cancelled or timed out at the last moment. Otherwise a user might retry work that is already complete.
  if (fatalFailures === 0 && parts.states.size > 0) parts.failure = '';
  else if (phaseOf(parent) === 'parentCancelling' && !hadTimedOut(parts))
    return finishJob(state, entry, parent, 'cancelled');
  if (fatalFailures > 0) parts.failure ||= failureOf(parts);
  finishJob(state, entry, parent, parts.failure === '' ? 'succeeded' : 'failed');
}

/** Whether a timeout started the workflow's clean-up. A cancellation during that clean-up doesn't hide the timeout. */
function hadTimedOut({ stoppedAtMs, failure }: ChildrenEntry): boolean {
  return stoppedAtMs > 0 && failure !== '';
}

function failureOf(parts: ChildrenEntry): string {
  const { states, steps } = parts;
  if (steps.length === 0) {
    const worst = states.counts.failed > 0 ? 'failed' : 'cancelled';
    return `${states.counts[worst]} of ${states.size} ${worst}`;
  }
  const fatal = [...steps.keys()].filter((at) => !parts.hasAllowedFailure(at));
  const index = fatal.find((at) => states.get(at) === 'failed') ?? fatal.find((at) => states.get(at) === 'cancelled');
  assert(index !== undefined, 'a workflow fails because of a step');
  const { reason } = parts.noteOf(index);
  return `step ${steps[index]?.name} ${states.get(index)}${reason === '' ? '' : `: ${reason}`}`;
}
