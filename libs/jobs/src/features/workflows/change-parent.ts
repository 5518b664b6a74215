import type { EntryContext } from '../../model/entry-context.js';
import { emitJobEvent } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { redefineJob } from '../../life-cycle/redefine-job.js';
import { changedSpec } from '../../life-cycle/changed-spec.js';
import type { SpecChange } from '../../life-cycle/changed-spec.js';
import { CHILD_REVISIONS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobSpec, Step } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { SharedSpec } from '../../model/storage/shared-specs.js';
import { hasChildren } from '../../model/tables/jobs/parents.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { budgetFor } from '../../model/entry-budget.js';
import type { PendingChange } from '../../model/records/workflows/workflow.js';
import { stepsOf } from '../../model/records/workflows/step-graph.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';

/** Whether the workflow or array has a child job, created or not, that has yet to be assigned to a worker. */
export function hasPendingChildren({ parts }: ParentEntry): boolean {
  const { size, counts } = parts.states;
  // A broadcast has no children until a worker matches it.
  if (size === 0 || counts.waiting + counts.ready > 0) return true;
  return [...parts.live.values()].some((child) => hasChildren(child) && hasPendingChildren(child));
}

/**
 * Changes the priority or queue of an unfinished workflow or array, and of its child jobs that no worker has. Child jobs
 * that are created later get the new values from the parent's spec. Those that exceed the log entry's budget follow
 * when the parent advances.
 */
export function changeParent(state: JobsState, entry: EntryContext, parent: ParentEntry, change: SpecChange): void {
  const { spec: before, parts } = parent;
  const after = withMovedSteps(changedSpec(before, change), before.queue);
  if (after !== before) {
    respecify(state, entry, parent, state.specs.share(after));
    parts.respecify(parent.spec);
  }
  const priority = change.priority ?? parts.pendingChange?.priority;
  const queue = change.queue ?? parts.pendingChange?.queue;
  const wasPending = parts.pendingChange !== undefined;
  changeChildren(state, entry, parent, before, { priority, queue, nextIndex: 0 });
  if (wasPending || parts.pendingChange !== undefined) state.jobs.touch(parent);
}

/** Changes the next child jobs of a parent whose change is under way. The caller then records the parent's change. */
export function continueChange(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { pendingChange } = parent.parts;
  if (pendingChange !== undefined) changeChildren(state, entry, parent, parent.spec, pendingChange);
}

/** `definition` is the spec of the parent that says which steps have a priority or a queue of their own. */
function changeChildren(
  state: JobsState,
  entry: EntryContext,
  { parts }: ParentEntry,
  definition: JobSpec,
  change: PendingChange,
): void {
  const budget = budgetFor(state, entry, 'changes');
  const steps = stepsOf(definition);
  // The tasks of an array share one spec, which may be large. Change and hash it only once.
  const changedSpecs = new Map<JobSpec, SharedSpec>();
  // Sorting the child jobs of each parent that has to wait would cost more than the slice itself.
  if (budget.isSpent && parts.live.size > 0) return postponeChange(entry, parts, change);
  parts.pendingChange = undefined;
  for (const index of remainingIndexes(parts, change)) {
    if (budget.isSpent) return postponeChange(entry, parts, { ...change, nextIndex: index });
    const child = parts.live.get(index) as JobEntry;
    const step = steps[index];
    const inherited = step === undefined ? change : inheritedBy(step, change, definition.queue);
    budget.spendOn(child);
    if (hasChildren(child)) {
      changeParent(state, entry, child, inherited);
    } else if (child.activeAttempt === undefined) {
      const { spec } = child;
      const next = changedSpec(spec, inherited);
      if (next === spec) continue;
      const shared = changedSpecs.get(spec) ?? state.specs.share(next);
      if (step === undefined) changedSpecs.set(spec, shared);
      respecify(state, entry, child, shared);
    }
  }
}

function postponeChange(entry: EntryContext, parts: ChildrenEntry, change: PendingChange): void {
  parts.pendingChange = change;
  parts.resumeAtMs = Math.min(parts.resumeAtMs || Infinity, entry.timeMs + 1);
}

function remainingIndexes({ live }: ChildrenEntry, { nextIndex }: PendingChange): number[] {
  return [...live.keys()].filter((index) => index >= nextIndex).sort((left, right) => left - right);
}

/** Whether a change of the parent has yet to reach some of the jobs below it. */
export function isChangingChildren({ parts, spec }: ParentEntry): boolean {
  if (parts.pendingChange !== undefined) return true;
  if (spec.task.kind !== 'workflow') return false;
  return [...parts.live.values()].some((child) => hasChildren(child) && isChangingChildren(child));
}

/** Whether the workflow has a step with this index whose job is still to be created. */
export function isWaitingStep({ parts }: ParentEntry, index: number): boolean {
  return index < parts.steps.length && parts.states.get(index) === 'waiting';
}

/** Gives a step that has no job yet a priority or queue of its own. */
export function changeWaitingStep(
  state: JobsState,
  entry: EntryContext,
  workflow: ParentEntry,
  index: number,
  { priority, queue }: SpecChange,
): void {
  // Priority 0 is stored too, because a step without a priority inherits the workflow's.
  const own = { ...(priority === undefined ? {} : { priority }), ...(queue === undefined ? {} : { queue }) };
  const { spec, parts } = workflow;
  const steps = parts.steps.map((step, at) =>
    at === index ? { ...step, job: withMovedSteps({ ...step.job, ...own }, step.job.queue) } : step,
  );
  respecify(state, entry, workflow, state.specs.share({ ...spec, task: { ...spec.task, kind: 'workflow', steps } }));
  parts.respecify(workflow.spec);
  if (state.featureLevel >= CHILD_REVISIONS_LEVEL) parts.note(index, { revision: workflow.revision });
}

/** Returns the part of a workflow's change that applies to a step. A step keeps a priority or queue of its own. */
function inheritedBy({ job }: Step, { priority, queue }: SpecChange, workflowQueue: string): SpecChange {
  return {
    priority: job.priority === undefined ? priority : undefined,
    queue: job.queue === workflowQueue ? queue : undefined,
  };
}

/** Moves the steps that were in the workflow's old queue to its new queue. */
function withMovedSteps(spec: JobSpec, oldQueue: string): JobSpec {
  const { task, queue } = spec;
  if (task.kind !== 'workflow' || queue === oldQueue) return spec;
  const steps = task.steps.map((step) =>
    step.job.queue === oldQueue ? { ...step, job: withMovedSteps({ ...step.job, queue }, oldQueue) } : step,
  );
  return { ...spec, task: { ...task, steps } };
}

function respecify(state: JobsState, entry: EntryContext, job: JobEntry, shared: SharedSpec): void {
  redefineJob(state, job, { shared });
  if (job.part?.quiet) return;
  const { jobId, priority } = job;
  emitJobEvent(entry, job, { type: 'jobChanged', jobId, priority, queue: shared.spec.queue });
}
