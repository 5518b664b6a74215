import type { JobSpec, Step } from '../jobs/job.js';

/** The dependency graph of a workflow. Steps are identified by their index. */
export interface StepGraph {
  readonly indexOf: ReadonlyMap<string, number>;
  /** For each step, the steps that it depends on, in ascending order. */
  readonly before: readonly (readonly number[])[];
  /** For each step, the steps that depend on it, in ascending order. */
  readonly behind: readonly (readonly number[])[];
  /** Whether a step has a `watched` need, and so may start while other steps that it depends on are unfinished. */
  readonly hasWatchedNeeds: boolean;
}

const NO_STEPS: readonly Step[] = [];
const flattenedSteps = new WeakMap<readonly Step[], readonly Step[]>();
const graphs = new WeakMap<readonly Step[], StepGraph>();

/**
 * Returns the steps that are the job's child jobs, or an empty list if the job is no workflow. A step that runs a
 * workflow for each item is an array, and has none. To examine a definition, use {@link allStepsOf}.
 */
export function stepsOf({ task, array }: Pick<JobSpec, 'task' | 'array'>): readonly Step[] {
  return task.kind === 'workflow' && array === undefined ? task.steps : NO_STEPS;
}

/** Whether the job's child jobs are steps. */
export function isWorkflow(spec: Pick<JobSpec, 'task' | 'array'>): boolean {
  return stepsOf(spec).length > 0;
}

/** Returns the steps at every level of a definition. A nested workflow comes before its own steps. The result is cached. */
export function allStepsOf({ task }: Pick<JobSpec, 'task'>): readonly Step[] {
  if (task.kind !== 'workflow') return NO_STEPS;
  let all = flattenedSteps.get(task.steps);
  if (all === undefined) {
    const isFlat = task.steps.every(({ job }) => job.task.kind !== 'workflow');
    all = isFlat ? task.steps : task.steps.flatMap((step) => [step, ...allStepsOf(step.job)]);
    flattenedSteps.set(task.steps, all);
  }
  return all;
}

/** Returns the index of the step whose removal frees its workflow's reserved key, if there is one. */
export function keyStepOf(steps: readonly Step[]): number | undefined {
  const index = steps.findIndex(({ job }) => job.keep?.freesKey);
  return index < 0 ? undefined : index;
}

/** Returns those of a job and its steps that have an alias. */
export function aliasedSpecsOf(spec: JobSpec): readonly JobSpec[] {
  if (spec.alias !== undefined) return [spec];
  return stepsOf(spec).flatMap(({ job }) => (job.alias === undefined ? [] : [job]));
}

/** Returns the queues of a job and of all its steps. A caller needs access to all of them to see a workflow. */
export function queuesOfSpec(spec: JobSpec): readonly string[] {
  return [spec.queue, ...allStepsOf(spec).map(({ job }) => job.queue)];
}

/** Returns the queues of the workflow's own steps that need other steps. */
export function dependentStepQueues(spec: Pick<JobSpec, 'task' | 'array'>): ReadonlySet<string> {
  const queues = new Set<string>();
  for (const { needs, job } of stepsOf(spec)) if (Object.keys(needs).length > 0) queues.add(job.queue);
  return queues;
}

/** Builds the dependency graph, cached per list of steps. Dependencies on unknown step names are ignored. */
export function graphOf(steps: readonly Step[]): StepGraph {
  const known = graphs.get(steps);
  if (known !== undefined) return known;
  const indexOf = new Map<string, number>();
  for (const [index, { name }] of steps.entries()) indexOf.set(name, index);
  const before = steps.map(({ needs }) => indexesOf(Object.keys(needs), indexOf));
  const behind = steps.map((): number[] => []);
  for (const [index, needed] of before.entries()) for (const other of needed) behind[other]?.push(index);
  const hasWatchedNeeds = steps.some(({ needs }) => Object.values(needs).includes('watched'));
  const graph = { indexOf, before, behind, hasWatchedNeeds };
  graphs.set(steps, graph);
  return graph;
}

function indexesOf(names: readonly string[], indexOf: StepGraph['indexOf']): number[] {
  const indexes = names.map((name) => indexOf.get(name)).filter((index) => index !== undefined);
  return indexes.length > 1 ? indexes.sort((left, right) => left - right) : indexes;
}

/**
 * Maps each step's index to its stage: the length of the longest chain of dependencies that leads to the step. Steps in
 * a dependency cycle are left out, and so are the steps that depend on them.
 */
export function stagesOf({ before, behind }: StepGraph): ReadonlyMap<number, number> {
  const unmet = before.map(({ length }) => length);
  const stages = new Map<number, number>();
  for (const [index, count] of unmet.entries()) if (count === 0) stages.set(index, 0);
  // The loop adds steps to `stages`. Those steps are visited too, because a Map's iterator sees new entries.
  for (const [index, stage] of stages) {
    for (const next of behind[index] ?? []) {
      unmet[next] = (unmet[next] as number) - 1;
      if (unmet[next] === 0) stages.set(next, stage + 1);
    }
  }
  return stages;
}

/**
 * A workflow step receives the results of the steps that it depends on, directly or indirectly. This limits only the
 * indirect dependencies: the direct ones are always included. Without a limit, a long chain of steps would take
 * quadratic time.
 */
const MAX_EARLIER_STEPS = 100;

/** Returns the indexes of the steps whose results the step at `index` receives. */
export function earlierSteps(steps: readonly Step[], index: number): ReadonlySet<number> {
  const { before } = graphOf(steps);
  return reachable(before, before[index] ?? [], MAX_EARLIER_STEPS);
}

const laterStepsByGraph = new WeakMap<StepGraph, Map<number, ReadonlySet<number>>>();

/** Returns the indexes of all steps that depend on the step at `index`, directly or indirectly. The result is cached. */
export function laterSteps(steps: readonly Step[], index: number): ReadonlySet<number> {
  const graph = graphOf(steps);
  const known = laterStepsByGraph.get(graph) ?? new Map<number, ReadonlySet<number>>();
  const later = known.get(index) ?? reachable(graph.behind, graph.behind[index] ?? []);
  laterStepsByGraph.set(graph, known.set(index, later));
  return later;
}

/**
 * Searches the step graph breadth-first. Returns the indexes in `from`, followed by at most `most` other steps that can
 * be reached from them along `edges`.
 */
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
