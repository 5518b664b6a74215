// An upstream of a schedule is a schedule whose runs its steps wait for. The schedule is then a dependent of it.
import type { JobSpec, Step } from '../jobs/job.js';

const NONE: readonly string[] = [];
const upstreamsOfSteps = new WeakMap<readonly Step[], readonly string[]>();
const runWaitsOfSteps = new WeakMap<readonly Step[], readonly number[]>();

/** Returns the ids of the schedules that a workflow's steps wait for, each once. Its own schedule may be among them. */
export function upstreamsOf({ task }: Pick<JobSpec, 'task'>): readonly string[] {
  if (task.kind !== 'workflow') return NONE;
  let upstreams = upstreamsOfSteps.get(task.steps);
  if (upstreams === undefined) {
    const named = task.steps.flatMap(({ job }) => (job.task.kind === 'wait' ? (job.task.schedule ?? []) : []));
    upstreams = [...new Set(named)];
    upstreamsOfSteps.set(task.steps, upstreams);
  }
  return upstreams;
}

/** Returns the indexes of the steps that wait for a schedule, in ascending order. */
export function runWaitIndexes(steps: readonly Step[]): readonly number[] {
  let indexes = runWaitsOfSteps.get(steps);
  if (indexes === undefined) {
    indexes = steps.flatMap(({ job: { task } }, index) =>
      task.kind === 'wait' && task.schedule !== undefined ? index : [],
    );
    runWaitsOfSteps.set(steps, indexes);
  }
  return indexes;
}

/** Whether the task waits for nothing but a signal, as an approval does. */
export function takesSignalOnly(task: JobSpec['task']): boolean {
  return task.kind === 'wait' && task.schedule === undefined;
}

/**
 * Sorts schedules so that each comes after its upstreams, including those that it reaches through schedules which are not
 * in `ids`. Otherwise the order is kept. The schedules of a cycle come in any order.
 */
export function upstreamsFirst(
  ids: readonly string[],
  upstreamsOfSchedule: (scheduleId: string) => readonly string[],
): string[] {
  const sorted: string[] = [];
  const seen = new Set<string>();
  const stack = ids.map((id) => ({ id, isExpanded: false })).reverse();
  for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
    const { id, isExpanded } = top;
    if (isExpanded) sorted.push(id);
    if (seen.has(id)) continue;
    seen.add(id);
    stack.push({ id, isExpanded: true });
    for (const upstreamId of upstreamsOfSchedule(id)) stack.push({ id: upstreamId, isExpanded: false });
  }
  const wanted = new Set(ids);
  return sorted.filter((id) => wanted.has(id));
}
