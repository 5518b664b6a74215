import type { JobSpec, Step } from '../jobs/job.js';

/** Steps by their places in the workflow. */
export interface StepGraph {
  readonly indexOf: ReadonlyMap<string, number>;
  /** What each step needs, rising. */
  readonly before: readonly (readonly number[])[];
  /** Who needs it, rising. */
  readonly behind: readonly (readonly number[])[];
}

const NO_STEPS: readonly Step[] = [];
const graphs = new WeakMap<readonly Step[], StepGraph>();

/** None unless it is a workflow. */
export function stepsOf({ task }: Pick<JobSpec, 'task'>): readonly Step[] {
  return task.kind === 'workflow' ? task.steps : NO_STEPS;
}

/** Its own, and those of its steps: who may see a workflow must have all of them. */
export function queuesOfSpec(spec: JobSpec): readonly string[] {
  return [spec.queue, ...stepsOf(spec).map(({ job }) => job.queue)];
}

/** Computed once for a list of steps. Names that are no steps are left out. */
export function graphOf(steps: readonly Step[]): StepGraph {
  const known = graphs.get(steps);
  if (known !== undefined) return known;
  const indexOf = new Map(steps.map(({ name }, index) => [name, index]));
  const before = steps.map(({ needs }) =>
    Object.keys(needs)
      .flatMap((name) => indexOf.get(name) ?? [])
      .sort((left, right) => left - right),
  );
  const behind = steps.map((): number[] => []);
  for (const [index, needed] of before.entries()) for (const other of needed) behind[other]?.push(index);
  const graph = { indexOf, before, behind };
  graphs.set(steps, graph);
  return graph;
}

/** By step, the longest chain of needs before it. Steps in or behind a cycle are missing. */
export function stagesOf({ before, behind }: StepGraph): ReadonlyMap<number, number> {
  const unmet = before.map(({ length }) => length);
  const stages = new Map(unmet.flatMap((count, index): [number, number][] => (count === 0 ? [[index, 0]] : [])));
  // A map's iterator also visits what is added meanwhile.
  for (const [index, stage] of stages) {
    for (const next of behind[index] ?? []) {
      unmet[next] = (unmet[next] as number) - 1;
      if (unmet[next] === 0) stages.set(next, stage + 1);
    }
  }
  return stages;
}

/** These steps, then up to `most` others that the edges lead to, nearest first. */
export function reachable(edges: StepGraph['before'], from: readonly number[], most = Infinity): ReadonlySet<number> {
  const found = new Set(from);
  for (const index of found) {
    for (const next of edges[index] ?? []) {
      if (found.size >= from.length + most) return found;
      found.add(next);
    }
  }
  return found;
}
