import type { JobSpec, Step } from '../jobs/job.js';
import { takesSignalOnly } from '../schedules/upstreams.js';
import { ChildStates } from './child-states.js';
import type { PartState } from './child-states.js';
import type { ChildNote } from './workflow.js';

/** The items of a step share one list of steps, so each list is searched only once. */
const listsWithApprovals = new WeakMap<readonly Step[], boolean>();

/** Whether the job is an approval, or a workflow that has one at any level. */
export function asksForApproval({ task }: Pick<JobSpec, 'task'>): boolean {
  if (task.kind !== 'workflow') return takesSignalOnly(task);
  const asks = listsWithApprovals.get(task.steps) ?? task.steps.some(({ job }) => asksForApproval(job));
  listsWithApprovals.set(task.steps, asks);
  return asks;
}

/**
 * Whether a child job is an approval that was given or rejected, or contains one. `state` and `note` are what the
 * child's parent has recorded. A nested workflow whose progress was not kept counts as answered.
 */
export function hasAnsweredApproval(job: Pick<JobSpec, 'task'>, state: PartState, note?: ChildNote): boolean {
  if (!asksForApproval(job)) return false;
  const { task } = job;
  if (task.kind !== 'workflow') return state === 'succeeded' || (state === 'failed' && note?.signal !== undefined);
  const tasks = note?.tasks;
  if (tasks === undefined) return state === 'succeeded' || note?.hasLostProgress === true;
  const states = new ChildStates(tasks.size, tasks.states);
  const notes = new Map(tasks.notes.map((inner) => [inner.index, inner]));
  for (let index = 0; index < tasks.size; index += 1) {
    const child = tasks.isWorkflow ? (task.steps[index] as Step).job : job;
    if (hasAnsweredApproval(child, states.get(index), notes.get(index))) return true;
  }
  return false;
}
