import type { JobSpec, Step } from '../api/types.js';
import { detailedState } from '../text/jobs.js';

/** A step of a run, with what its definition adds to the API's status. */
export type RunStep = Step & {
  readonly polls?: boolean;
  /** Set if the step is a workflow, or runs one for each item: the number of that workflow's own steps. */
  readonly innerSteps?: number | undefined;
};
/** A step in a graph. A step of a definition has no state. */
export type GraphStep = Pick<Step, 'name' | 'needs' | 'stage'> & Partial<RunStep>;
type Dependent = Pick<Step, 'name' | 'needs'>;

/** A step's state as it is shown. The API reports a step that polls, or waits for approval or a run, as ready. */
export function shownStateOf({
  state,
  awaitedSignal,
  awaitedRun,
  allowedFailures,
  polls,
}: Partial<RunStep>): string | undefined {
  if (state === 'ready' && awaitedRun) return awaitedRun.status === 'ready' ? 'awaitsTurn' : 'awaitsRun';
  if (state === 'ready' && polls) return 'polling';
  return awaitedSignal ? 'awaitsApproval' : detailedState({ state, allowedFailures });
}

/** Marks the steps that poll, and those that are workflows. */
export function withDefinitions(steps: readonly Step[], spec: JobSpec | undefined): RunStep[] {
  const jobs = new Map(spec?.workflow?.steps.map(({ name, job }) => [name, job]));
  return steps.map((step) => {
    const job = jobs.get(step.name);
    return { ...step, polls: Boolean(job?.poll), innerSteps: job?.workflow?.steps.length };
  });
}

/** Maps each step's name to the names of the steps that need it. */
function dependentsOf(steps: readonly Dependent[]): Map<string, string[]> {
  const dependents = new Map<string, string[]>(steps.map(({ name }) => [name, []]));
  for (const { name, needs } of steps) for (const need of Object.keys(needs)) dependents.get(need)?.push(name);
  return dependents;
}

/** Gives each step its stage: the length of its longest chain of dependencies among `steps`. */
export function withStages<Item extends Dependent>(steps: readonly Item[]): (Item & { stage: number })[] {
  const dependents = dependentsOf(steps);
  const unmet = new Map(
    steps.map(({ name, needs }) => [name, Object.keys(needs).filter((need) => dependents.has(need)).length]),
  );
  const stages = new Map([...unmet].filter(([, count]) => count === 0));
  // The loop also visits the entries that it adds, in the order of their stages.
  for (const [name, stage] of stages) {
    for (const dependent of dependents.get(name) ?? []) {
      const left = (unmet.get(dependent) ?? 0) - 1;
      unmet.set(dependent, left);
      if (left === 0) stages.set(dependent, stage + 1);
    }
  }
  return steps.map((step) => ({ ...step, stage: stages.get(step.name) ?? 0 }));
}

/** The steps of a workflow's definition, for a graph without a run. Empty for any other job. */
export function stepsOfDefinition(spec: JobSpec | undefined): GraphStep[] {
  return withStages(
    (spec?.workflow?.steps ?? []).map(({ name, needs, job }) => ({
      name,
      needs,
      description: job?.description ?? '',
      innerSteps: job?.workflow?.steps.length,
    })),
  );
}

/** The step to show first: the earliest that failed, or else that runs, is ready or has allowed failures. */
export function focusOf<Item extends GraphStep>(steps: readonly Item[]): Item | undefined {
  const inOrder = steps.toSorted((left, right) => left.stage - right.stage);
  const first = (wanted: Step['state']) => inOrder.find(({ state }) => state === wanted);
  return first('failed') ?? first('running') ?? first('ready') ?? inOrder.find((step) => step.allowedFailures);
}

/** The names of the steps that depend on the step `name`, directly or not, nearest first. */
export function downstreamOf(steps: readonly Dependent[], name: string): string[] {
  const dependents = dependentsOf(steps);
  const found = new Set(dependents.get(name));
  for (const next of found) for (const dependent of dependents.get(next) ?? []) found.add(dependent);
  return [...found];
}

/** The step `name` and the steps that are the fewest dependencies away from it, at most `limit` in all. */
export function neighbourhoodOf(steps: readonly GraphStep[], name: string, limit: number): GraphStep[] {
  const dependents = dependentsOf(steps);
  const needs = new Map(steps.map((step) => [step.name, Object.keys(step.needs)]));
  const found = new Set([name]);
  for (const next of found) {
    for (const neighbour of [...(needs.get(next) ?? []), ...(dependents.get(next) ?? [])]) {
      if (found.size < limit) found.add(neighbour);
    }
  }
  return withStages(steps.filter((step) => found.has(step.name)));
}
