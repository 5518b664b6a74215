import type { Step } from '../../model/records/jobs/job.js';
import { comparisonsOf, ITEM_ROOT, parseResultPath } from '../../model/records/workflows/conditions.js';
import type { ResultPath } from '../../model/records/workflows/conditions.js';
import { hasItems } from '../../model/records/workflows/nesting.js';
import { parseCondition } from './parse-condition.js';

/** A path that a step reads from a parameter or an earlier result, and the setting that has the path. */
export interface StepPath extends ResultPath {
  readonly use: 'when' | 'forEach' | 'with';
}

/** Returns the paths that are read when the step's turn comes. Those that read its item are left out. */
export function pathsReadBy(step: Step): readonly StepPath[] {
  const condition = step.when ? parseCondition(step.when) : undefined;
  const compared = condition === undefined || condition.kind === 'invalid' ? [] : comparisonsOf(condition);
  const listed = parseResultPath(step.forEach ?? '');
  const given = parameterPathsOf(step).filter(([, path]) => !readsItem(step, path));
  return [
    ...compared.map(({ step, path }): StepPath => ({ step, path, use: 'when' })),
    ...(listed === undefined ? [] : [{ ...listed, use: 'forEach' } as const]),
    ...given.map(([, path]): StepPath => ({ ...path, use: 'with' })),
  ];
}

/** Returns the parameters of a nested workflow whose values come from paths, in the order of their declarations. */
export function parameterPathsOf({ job: { task } }: Step): readonly (readonly [name: string, path: ResultPath])[] {
  if (task.kind !== 'workflow' || task.paramPaths === undefined) return [];
  const { params = [], paramPaths } = task;
  return params.flatMap(({ name }) => {
    const path = Object.hasOwn(paramPaths, name) ? parseResultPath(paramPaths[name] as string) : undefined;
    return path === undefined ? [] : [[name, path] as const];
  });
}

/** Whether a path under `with` reads the step's item. In a step without items, it reads a step named `item`. */
export function readsItem(step: Step, path: ResultPath): boolean {
  return path.step === ITEM_ROOT && hasItems(step);
}
