import type { Step } from '../../model/records/jobs/job.js';
import { PARAMETERS_ROOT, pathText } from '../../model/records/workflows/conditions.js';
import type { ResultPath } from '../../model/records/workflows/conditions.js';
import type { NotRun } from './read-result.js';
import { excerpt, valueAt } from '../../model/records/workflows/result-values.js';
import { graphOf } from '../../model/records/workflows/step-graph.js';
import type { ParameterValue, RunInputs } from '../../model/records/workflows/parameter.js';

/** Whether a path reads a parameter. In a workflow that has a step named `params`, it reads that step's result. */
export function readsParameter(steps: readonly Step[], { step }: ResultPath): boolean {
  return step === PARAMETERS_ROOT && !graphOf(steps).indexOf.has(step);
}

/** Returns the parameter that a path such as `params.region` names. */
export function parameterAt(inputs: RunInputs | undefined, { path }: ResultPath): ParameterValue | undefined {
  return inputs?.params?.find(({ name }) => name === path[0]);
}

/** Reads a parameter, or a field of a parameter that holds JSON, as JSON text. A missing field fails the step. */
export function readParameter(inputs: RunInputs | undefined, source: ResultPath): string | NotRun {
  const parameter = parameterAt(inputs, source);
  if (parameter === undefined) return { state: 'failed', reason: `${pathText(source)} has no value in this run` };
  const json = JSON.stringify(parameter.value);
  const fields = source.path.slice(1);
  return (
    valueAt(json, fields) ?? {
      state: 'failed',
      reason: `the parameter ${parameter.name} has no ${fields.join('.')}: it is ${excerpt(json)}`,
    }
  );
}

/** Whether a path names a parameter of the type `string`, which is never compared as a number: `007` is not `7`. */
export function isTextParameter(inputs: RunInputs | undefined, source: ResultPath): boolean {
  return source.path.length === 1 && parameterAt(inputs, source)?.type === 'string';
}
