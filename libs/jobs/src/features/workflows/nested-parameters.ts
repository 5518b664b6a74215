// Gives a nested workflow the values of its parameters. Paths into the parent's parameters and results are read once,
// when the step's turn comes. Paths into the item are read when that item's workflow is created.
import type { JobSpec, Step } from '../../model/records/jobs/job.js';
import { pathText } from '../../model/records/workflows/conditions.js';
import type { ResultPath } from '../../model/records/workflows/conditions.js';
import { problemWithoutPattern, totalSizeProblem } from '../../model/records/workflows/parameter-types.js';
import type { Parameter, ParameterValue, RunInputs } from '../../model/records/workflows/parameter.js';
import { excerpt, plainText, valueAt } from '../../model/records/workflows/result-values.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import { resolveParameters, withInputs } from '../../services/parameters/run-inputs.js';
import { readParameter, readsParameter } from './read-parameter.js';
import { readResult } from './read-result.js';
import type { NotRun } from './read-result.js';
import { parameterPathsOf, readsItem } from './step-paths.js';

export interface NestedParameters {
  readonly params: readonly ParameterValue[];
}

/** Returns the values that are known at the turn of the step at `index`, or why the step can't run. */
export function parametersOfStep(
  parts: ChildrenEntry,
  index: number,
  inputs: RunInputs | undefined,
  featureLevel: number,
): NestedParameters | NotRun {
  const step = parts.steps[index] as Step;
  const paths = parameterPathsOf(step).filter(([, path]) => !readsItem(step, path));
  const constants = step.job.task.kind === 'workflow' ? step.job.task.paramValues : undefined;
  return resolve(step, constants, paths, (path) =>
    readsParameter(parts.steps, path) ? readParameter(inputs, path) : readResult(parts, path, featureLevel),
  );
}

/** Returns the values for one item of the step. `known` are those of {@link parametersOfStep}. */
export function parametersOfItem(step: Step, known: RunInputs | undefined, item: string): NestedParameters | NotRun {
  const paths = parameterPathsOf(step).filter(([, path]) => readsItem(step, path));
  const values = Object.fromEntries(known?.params?.map(({ name, value }) => [name, value]) ?? []);
  // Items are kept as text, so a list's `null` can't be told from the word.
  const json = item === 'null' ? item : JSON.stringify(item);
  return resolve(
    step,
    values,
    paths,
    ({ path }) => valueAt(json, path) ?? failed(`its item has no ${path.join('.')}: it is ${excerpt(item)}`),
  );
}

/** Returns the spec of a nested workflow's job with these parameters. */
export function withParameters(spec: JobSpec, params: readonly ParameterValue[] = []): JobSpec {
  return params.length === 0 ? spec : withInputs(spec, { params });
}

function resolve(
  { job: { task } }: Step,
  known: Readonly<Record<string, string>> | undefined,
  paths: ReturnType<typeof parameterPathsOf>,
  read: (path: ResultPath) => string | NotRun,
): NestedParameters | NotRun {
  const declared = (task.kind === 'workflow' && task.params) || [];
  const values = new Map(Object.entries(known ?? {}));
  for (const [name, path] of paths) {
    const json = read(path);
    if (typeof json !== 'string') return json;
    const parameter = declared.find((it) => it.name === name) as Parameter;
    const problem = json === 'null' ? 'is null or empty' : problemWithoutPattern(parameter, plainText(json));
    if (problem !== undefined) return failed(`${pathText(path)}, for its parameter ${name}, ${problem}`);
    values.set(name, plainText(json));
  }
  const params = resolveParameters(declared, Object.fromEntries(values));
  const problem = totalSizeProblem(params);
  return problem === undefined ? { params } : failed(`its parameters ${problem}`);
}

function failed(reason: string): NotRun {
  return { state: 'failed', reason };
}
