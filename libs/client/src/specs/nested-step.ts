import { settingsOf } from '../arguments/settings.js';
import { invalid } from '../convert/checks.js';
import type { JobSpec, ParameterValue } from '../types.js';
import { isPlainObject, isUnset, withoutUnset } from '../values/plain.js';

/** The options that only a step which is a workflow has. */
export interface Nesting {
  readonly with?: Readonly<Record<string, string | { readonly value: ParameterValue }>> | undefined;
  readonly result?: string | undefined;
  readonly maxRunning?: number | undefined;
}

/**
 * Returns the job of the step `step` with these options in it. `with` takes the place of a value that the workflow has
 * in its own `paramValues`.
 * @throws SynodClientError `invalidArgument`
 */
export function withNesting(step: string, job: JobSpec, nesting: Nesting): JobSpec {
  const [option] = Object.keys(withoutUnset({ ...nesting }));
  if (option === undefined) return job;
  if (job.workflow === undefined) throw invalid(option, `of ${step} is only for a step that is a workflow: remove it`);

  const { result, maxRunning } = nesting;
  const paths = new Map(Object.entries(job.workflow.paramPaths ?? {}));
  const values = new Map(Object.entries(job.paramValues ?? {}));
  for (const [name, source] of Object.entries(settingsOf(nesting.with ?? {}, 'with'))) {
    paths.delete(name);
    values.delete(name);
    if (typeof source === 'string') paths.set(name, source);
    else if (isConstant(source)) values.set(name, source.value);
    else throw invalid(`with.${name}`, `of ${step} must be a path such as 'item.name', or a constant as { value: 3 }`);
  }
  return {
    ...job,
    workflow: { ...job.workflow, paramPaths: Object.fromEntries(paths), ...(!isUnset(result) && { result }) },
    paramValues: Object.fromEntries(values),
    ...(!isUnset(maxRunning) && { array: { ...(typeof job.array === 'object' && job.array), maxRunning } }),
  };
}

function isConstant(source: unknown): boolean {
  return isPlainObject(source) && Object.keys(source).join() === 'value';
}
