import type { RetryJob } from '../model/commands/commands.js';
import { keptTasksOf } from '../model/records/workflows/allowed-failures.js';
import type { JobSpec, Step } from '../model/records/jobs/job.js';
import { hasEntries } from '../model/records/journals/journal.js';
import { journalsOfNote } from '../model/records/journals/kept-journals.js';
import { onlyMailbox } from '../model/records/journals/mailbox.js';
import { waitsForRun } from '../model/records/workflows/marked-steps.js';
import { stepSpec } from '../model/records/workflows/child-specs.js';
import type { ChildStates, PartState } from '../model/records/workflows/child-states.js';
import { ChildrenEntry } from '../model/storage/children-entry.js';
import type { TasksRecord } from '../model/records/workflows/workflow.js';
import { graphOf, reachable } from '../model/records/workflows/step-graph.js';

/** The fields of a retry command that choose which child jobs run again. */
export type ChildSelection = Pick<RetryJob, 'part' | 'item' | 'failedItemsOnly' | 'extraSteps' | 'markedSteps'>;

/** The indexes of the workflow steps that a retry runs again. */
export interface RetriedSteps {
  readonly all: ReadonlySet<number>;
  /** The steps that may keep their items: no step upstream of them runs again, and they aren't `extraSteps`. */
  readonly first: ReadonlySet<number>;
}

/**
 * Returns the steps that a retry runs again: the step `part` if it is given, and otherwise the unsuccessful steps, or
 * all steps if none was unsuccessful. The `extraSteps` and the steps downstream of all those run again too. The
 * `markedSteps` never do, but the steps downstream of them do.
 */
export function retriedSteps(parts: ChildrenEntry, selection: ChildSelection): RetriedSteps {
  const { part, extraSteps = [], markedSteps = [] } = selection;
  const { before, behind } = graphOf(parts.steps);
  // The workflow had gone on after an allowed failure upstream of a marked step, so that failure stands.
  const upstreamOfMarks = reachable(before, markedSteps);
  const isLeftAlone = (index: number): boolean => upstreamOfMarks.has(index) && parts.hasAllowedFailure(index);
  const named = part === undefined ? unsuccessfulOrAllSteps(parts).filter((index) => !isLeftAlone(index)) : [part];
  const chosen = [...named, ...extraSteps, ...markedSteps];
  const all = new Set(reachable(behind, chosen));
  const afresh = new Set([...extraSteps, ...[...all].flatMap((index) => behind[index] ?? [])]);
  for (const index of markedSteps) all.delete(index);
  return { all, first: new Set(named.filter((index) => all.has(index) && !afresh.has(index))) };
}

/**
 * A step that has succeeded with failed items counts as unsuccessful. If it has lost its items, the retry of another
 * step's failure leaves it alone, because it would repeat the items that succeeded.
 */
function unsuccessfulOrAllSteps(parts: ChildrenEntry): readonly number[] {
  const all = [...parts.steps.keys()];
  const unsuccessful = all.filter(
    (index) => ['failed', 'cancelled'].includes(parts.states.get(index)) || parts.hasAllowedFailure(index),
  );
  const hasFatalFailure = unsuccessful.some((index) => !parts.hasAllowedFailure(index));
  if (hasFatalFailure) return unsuccessful.filter((index) => !parts.hasLostItems(index));
  return unsuccessful.length > 0 ? unsuccessful : all;
}

/** Whether a retry runs all items of a step, even those that succeeded. Naming a step does that by default. */
export function retriesAllItems({ part, item, failedItemsOnly }: ChildSelection): boolean {
  return part !== undefined && item === undefined && !failedItemsOnly;
}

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
    // A step downstream of another retried step may get other items or other input, so it starts afresh.
    const tasks = first.has(index) ? keptTasksOf(parts.noteOf(index)) : undefined;
    // Items that a stop has cancelled must run, or the step would take them for allowed failures and go on.
    const resumesCancelled = step.allowFailure === true && !parts.hasAllowedFailure(index);
    parts.resetChild(index);
    if (tasks === undefined) continue;
    const kept = tasksAfterReset(stepSpec(spec, step), tasks, selection, resumesCancelled);
    if (kept !== undefined) parts.note(index, { tasks: kept });
  }
  for (const index of selection.markedSteps ?? []) markSucceeded(parts, index);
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
  const parts = new ChildrenEntry(spec);
  parts.resume(tasks);
  if (selection.item !== undefined) parts.resetChild(selection.item);
  else if (retriesAllItems(selection)) resetTasks(parts, ['succeeded', 'failed', 'cancelled']);
  else resetTasks(parts, retriedStates(parts.states));
  if (resumesCancelled) resetTasks(parts, ['cancelled']);
  // A broadcast that runs again as a whole goes to the workers that match by then.
  if (spec.broadcast && selection.item === undefined && parts.states.counts.waiting === tasks.size) return undefined;
  return parts.toTasks(spec);
}
