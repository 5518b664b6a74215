// Says what a retry does inside nested workflows, by comparing their kept progress before and after it.
import { ChildStates, progressAt, takesSignalOnly } from '@synod/jobs';
import type { JobSpec, Progress, TasksRecord } from '@synod/jobs';

/** The most inner steps and items that one plan names. Further nested workflows are named only as a whole. */
const MAX_INNER_NAMES = 10_000;

/** A step or item inside a nested workflow that a retry resumes. */
export interface InnerStep {
  /** The name from the outermost workflow on, such as `each.2.load`. */
  readonly name: string;
  readonly fate: 'whole' | 'partial' | 'keptApproval' | 'keptFailure';
}

/** Whether a nested workflow or a step with items keeps an outcome in the progress that a retry has left of it. */
export function keepsOutcomes(tasks: TasksRecord | undefined): boolean {
  if (tasks === undefined) return false;
  const { waiting, skipped } = new ChildStates(tasks.size, tasks.states).counts;
  // A skipped item is skipped again whenever its step runs.
  const undecided = waiting + (tasks.isWorkflow ? 0 : skipped);
  return undecided < tasks.size || tasks.notes.some((note) => keepsOutcomes(note.tasks));
}

/** Lists what is worth telling about the inside of the steps at `indexes`. `after` is what the retry leaves of the run. */
export function innerStepsOf(after: Progress, indexes: readonly number[]): ReadonlyMap<number, readonly InnerStep[]> {
  let named = 0;
  function* inside(outer: Progress, index: number, outerName: string): Generator<InnerStep> {
    const progress = named < MAX_INNER_NAMES ? progressAt(outer, [index]) : undefined;
    if (progress?.spec.task.kind !== 'workflow') return;
    const { parts } = progress;
    for (let at = 0; at < parts.states.size; at += 1) {
      const fate = fateOf(progress, at);
      if (fate === undefined) continue;
      const name = `${outerName}.${parts.steps[at]?.name ?? at}`;
      named += 1;
      yield { name, fate };
      if (fate === 'partial') yield* inside(progress, at, name);
    }
  }
  return new Map(indexes.map((index) => [index, [...inside(after, index, after.parts.steps[index]?.name ?? '')]]));
}

function fateOf({ parts }: Progress, index: number): InnerStep['fate'] | undefined {
  const state = parts.states.get(index);
  if (state === 'waiting') return keepsOutcomes(parts.noteOf(index).tasks) ? 'partial' : 'whole';
  if (state === 'failed' || state === 'cancelled') return parts.hasAllowedFailure(index) ? undefined : 'keptFailure';
  const step = parts.steps[index];
  const isApproval = step !== undefined && takesSignalOnly(step.job.task) && !parts.isMarkedWithoutResult(index);
  return state === 'succeeded' && isApproval ? 'keptApproval' : undefined;
}

/**
 * Counts the jobs that have succeeded at or below a workflow's child job at `index`. Waits do no work, so they
 * don't count. A nested workflow whose progress was not kept counts as one.
 */
export function countSuccesses(progress: Progress, index: number): number {
  const { spec, parts } = progress;
  const inner = progressAt(progress, [index]);
  if (inner === undefined) {
    const hasSuccess = parts.states.get(index) === 'succeeded' || parts.noteOf(index).hasLostProgress;
    return hasSuccess && doesWork(parts.steps[index]?.job ?? spec) ? 1 : 0;
  }
  const { size, counts } = inner.parts.states;
  if (inner.spec.task.kind !== 'workflow') return counts.succeeded;
  let count = 0;
  for (let at = 0; at < size; at += 1) count += countSuccesses(inner, at);
  return count;
}

function doesWork({ task }: Pick<JobSpec, 'task'>): boolean {
  return task.kind === 'workflow' ? task.steps.some(({ job }) => doesWork(job)) : task.kind !== 'wait';
}
