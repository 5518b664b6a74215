import { keptTasksOf } from '../model/records/workflows/allowed-failures.js';
import type { JobSpec, Step } from '../model/records/jobs/job.js';
import { hasEntries } from '../model/records/journals/journal.js';
import { journalsOfNote } from '../model/records/journals/kept-journals.js';
import { onlyMailbox } from '../model/records/journals/mailbox.js';
import { waitsForRun } from '../model/records/workflows/marked-steps.js';
import { arrayTaskSpec, stepSpec } from '../model/records/workflows/child-specs.js';
import type { ChildStates, PartState } from '../model/records/workflows/child-states.js';
import { ChildrenEntry } from '../model/storage/children-entry.js';
import type { TasksRecord } from '../model/records/workflows/workflow.js';
import { hasItems, isNested } from '../model/records/workflows/nesting.js';
import {
  ownSelection,
  retriedSteps,
  retriedWorkflowItems,
  retriesAllItems,
  selectionInside,
} from './retry-selection.js';
import type { ChildSelection } from './retry-selection.js';

/** Prepares the retry of a finished workflow or array, by setting the selected child jobs back to `waiting`. */
export function resetChildren(spec: JobSpec, parts: ChildrenEntry, selection: ChildSelection): void {
  if (parts.steps.length > 0) resetSteps(spec, parts, selection);
  else if (selection.part === undefined) resetTasks(parts, retriedStates(parts.states));
  else parts.resetChild(selection.part);
  parts.failure = '';
  parts.stoppedAtMs = 0;
  parts.failedBefore = parts.states.counts.failed;
}

function retriedStates({ size, counts }: ChildStates): readonly PartState[] {
  return counts.succeeded + counts.skipped < size ? ['failed', 'cancelled'] : ['succeeded'];
}

function resetSteps(spec: JobSpec, parts: ChildrenEntry, selection: ChildSelection): void {
  const { all, first } = retriedSteps(parts, selection);
  for (const index of all) {
    const step = parts.steps[index] as Step;
    const inside = selectionInside(selection, index, first.has(index));
    // Items that a stop has cancelled must run, or the step would take them for allowed failures and go on.
    const resumesCancelled = step.allowFailure === true && !parts.hasAllowedFailure(index);
    resetKeepingProgress(parts, index, inside, (tasks) => {
      // A step downstream of another retried step may get other items, so it starts afresh.
      if (hasItems(step) && !first.has(index)) return undefined;
      if (isNested(step)) return nestedAfterReset(stepSpec(spec, step), tasks, inside, resumesCancelled);
      return tasksAfterReset(stepSpec(spec, step), tasks, selection, resumesCancelled);
    });
  }
  for (const index of ownSelection(selection).markedSteps ?? []) markSucceeded(parts, index);
}

/** Resets a child job. If the parent has kept the progress of that job's own children, `reset` says what is left of it. */
function resetKeepingProgress(
  parts: ChildrenEntry,
  index: number,
  inside: ChildSelection,
  reset: (tasks: TasksRecord) => TasksRecord | undefined,
): void {
  const note = parts.noteOf(index);
  const before = keptTasksOf(note);
  const tasks = before && reset(before);
  parts.resetChild(index);
  if (tasks !== undefined) parts.note(index, { tasks });
  // A retry is tried on a copy first, and is refused if this mark is left.
  else if (note.hasLostProgress && !inside.fromTop) parts.note(index, { hasLostProgress: true });
}

/** Returns the progress with which the next job of a nested workflow starts, or that of a step with such items. */
function nestedAfterReset(
  spec: JobSpec,
  tasks: TasksRecord,
  selection: ChildSelection,
  resumesCancelled: boolean,
): TasksRecord {
  const parts = ChildrenEntry.ofTasks(spec, tasks);
  if (parts.steps.length > 0) {
    resetSteps(spec, parts, selection);
    return parts.toTasks(spec);
  }
  const itemSpec = arrayTaskSpec(spec);
  const retried = new Set(retriedWorkflowItems(itemSpec, parts, selection));
  for (let index = 0; index < tasks.size; index += 1) {
    if (!retried.has(index) && !(resumesCancelled && parts.states.get(index) === 'cancelled')) continue;
    const inside = selectionInside(selection, index, true);
    resetKeepingProgress(parts, index, inside, (inner) => nestedAfterReset(itemSpec, inner, inside, false));
  }
  return parts.toTasks(spec);
}

/** A wait for a run still gets a job, which `recordAuthorOfMarks` gives a signal. Any other step gets none. */
function markSucceeded(parts: ChildrenEntry, index: number): void {
  const before = parts.noteOf(index);
  const hadJournal =
    journalsOfNote(before).some(hasEntries) || (before.missingJournal ?? before.tasks?.missingJournal) !== undefined;
  parts.resetChild(index);
  // A marked step keeps only the unread messages of its journal, like any step that has succeeded.
  const { journal, ...note } = parts.noteOf(index);
  const unread = onlyMailbox(journal);
  parts.replaceNote(index, {
    ...note,
    ...(unread && { journal: unread }),
    ...(hadJournal && { missingJournal: 'dropped' }),
    markedSucceeded: true,
  });
  if (!waitsForRun(parts.steps[index] as Step)) parts.states.set(index, 'succeeded');
}

function resetTasks(parts: ChildrenEntry, states: readonly PartState[]): void {
  for (const state of states) parts.states.replace(state, 'waiting');
  for (const index of parts.notedIndexes()) if (parts.states.get(index) === 'waiting') parts.resetChild(index);
}

/** Returns the progress with which the next job of a step starts, or undefined if it starts afresh. */
function tasksAfterReset(
  spec: JobSpec,
  tasks: TasksRecord,
  selection: ChildSelection,
  resumesCancelled: boolean,
): TasksRecord | undefined {
  const parts = ChildrenEntry.ofTasks(spec, tasks);
  if (selection.item !== undefined) parts.resetChild(selection.item);
  else if (retriesAllItems(selection)) resetTasks(parts, ['succeeded', 'failed', 'cancelled']);
  else resetTasks(parts, retriedStates(parts.states));
  if (resumesCancelled) resetTasks(parts, ['cancelled']);
  // A broadcast that runs again as a whole goes to the workers that match by then.
  if (spec.broadcast && selection.item === undefined && parts.states.counts.waiting === tasks.size) return undefined;
  return parts.toTasks(spec);
}
