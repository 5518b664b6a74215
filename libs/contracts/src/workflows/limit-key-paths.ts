// Validates `limitKeyFrom`, and refuses a `limitKey` that was meant as one. Values that are known before the run are
// checked here. The state machine checks the others, which come from results.
import {
  isNested,
  ITEM_ROOT,
  keyFromItem,
  keyFromParameters,
  keyParameterOf,
  PARAMETERS_ROOT,
  parameterPathsOf,
  parseResultPath,
  resolveParameters,
  takesKeyFromItem,
} from '@synod/jobs';
import type { JobSpec, Parameter, ParameterValue, Step, WorkflowTask } from '@synod/jobs';
import { shown } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';
import { knownNames } from './parameter-values.js';

type KeyFields = Pick<JobSpec, 'limitKey' | 'limitKeyFrom'>;
type Values = readonly ParameterValue[];

/** What the path of a job's key can refer to. */
interface KeySources {
  readonly declared: readonly Parameter[];
  /** The values that the parameters are known to have. */
  readonly values: Values;
  /** The job's step, if it has one. */
  readonly step?: Step;
}

/**
 * Checks the keys of a job that is no step, with those of its steps at all levels and of its `onFailure` job. `spec`
 * must not have taken its key from `values` yet.
 */
export function checkLimitKeys(
  spec: JobSpec,
  declared: readonly Parameter[],
  values: Values,
  prefix: string,
  violations: Violations,
): void {
  forEachKeyedJob(spec, { declared, values }, prefix, (job, sources, path) => {
    const problem = problemOfKeyFields(job, sources);
    if (problem !== undefined) violations.add(path, job.limitKey ? 'limit_key' : 'limit_key_from', problem);
  });
}

/** Refuses the values of a run that can't be the keys which its jobs take from them. `field` holds the values. */
export function checkKeyValues(spec: JobSpec, values: Values, field: string, violations: Violations): void {
  const problems = new Set<string>();
  forEachKeyedJob(spec, { declared: [], values }, '', (job, sources) => {
    const problem = problemOfValue(job, sources.values);
    if (problem !== undefined) problems.add(problem);
  });
  for (const problem of problems) violations.add('', field, `can't give a job its key, because ${problem}`);
}

function forEachKeyedJob(
  job: KeyFields & Pick<JobSpec, 'task' | 'onFailure'>,
  sources: KeySources,
  prefix: string,
  visit: (job: KeyFields, sources: KeySources, prefix: string) => void,
): void {
  const { task, onFailure } = job;
  if (onFailure !== undefined) forEachKeyedJob(onFailure, sources, `${prefix}.on_failure`, visit);
  if (task.kind !== 'workflow') {
    if (job.limitKey !== undefined || job.limitKeyFrom !== undefined) visit(job, sources, prefix);
    return;
  }
  const { declared, values } = sources.step === undefined ? sources : nestedSources(sources.step, task, sources);
  // With a step of that name, a nested workflow's `params.NAME` reads the step's result.
  const hasParamsStep = task.steps.some(({ name }) => name === PARAMETERS_ROOT);
  for (const [index, step] of task.steps.entries()) {
    const known = hasParamsStep && isNested(step) ? [] : values;
    forEachKeyedJob(step.job, { declared, values: known, step }, `${prefix}.workflow.steps[${index}].job`, visit);
  }
}

/** A nested workflow has its own parameters. Their values are known if they are constants or those of its parent. */
function nestedSources(step: Step, task: WorkflowTask, outer: KeySources): KeySources {
  const { params: declared = [], paramValues, paramPaths = {} } = task;
  const fixed = declared.filter(({ name }) => !Object.hasOwn(paramPaths, name));
  const passedOn = parameterPathsOf(step).flatMap(([name, { step: root, path }]) => {
    const isWholeParameter = root === PARAMETERS_ROOT && path.length === 1;
    const source = isWholeParameter ? outer.values.find((value) => value.name === path[0]) : undefined;
    return source === undefined ? [] : [{ ...source, name }];
  });
  return { declared, values: [...resolveParameters(fixed, paramValues), ...passedOn] };
}

function problemOfKeyFields(job: KeyFields, sources: KeySources): string | undefined {
  const { limitKey, limitKeyFrom } = job;
  if (limitKeyFrom === undefined) return problemOfConstantKey(limitKey ?? '', sources);
  if (limitKey !== undefined) {
    // A response shows both fields, and its spec can be submitted again.
    const found = sources.step === undefined ? keyFromParameters(job, sources.values) : undefined;
    const isSameKey = found !== undefined && 'limitKey' in found && found.limitKey === limitKey;
    return isSameKey ? undefined : 'is given together with limit_key_from: keep one';
  }
  if (takesKeyFromItem(job)) return problemOfItemPath(limitKeyFrom, sources.step);
  return problemOfParameterPath(limitKeyFrom, sources);
}

function problemOfConstantKey(limitKey: string, { declared, step }: KeySources): string | undefined {
  const asPath = { limitKeyFrom: limitKey };
  const name = keyParameterOf(asPath);
  const isPath = declared.some((known) => known.name === name) || (isLoop(step) && takesKeyFromItem(asPath));
  if (!isPath) return undefined;
  return `is a constant, so all jobs would share the key ${shown(limitKey)}: write limitKeyFrom: ${limitKey}`;
}

function problemOfItemPath(limitKeyFrom: string, step: Step | undefined): string | undefined {
  if (!isLoop(step)) return `reads ${ITEM_ROOT}, which only a step with forEach or items has: name a parameter instead`;
  for (const [index, item] of (step?.items ?? []).entries()) {
    const found = keyFromItem(limitKeyFrom, item);
    if ('problem' in found) return `finds no key in the item at index ${index}, because ${found.problem}`;
  }
  return undefined;
}

function problemOfParameterPath(limitKeyFrom: string, { declared, values }: KeySources): string | undefined {
  const name = keyParameterOf({ limitKeyFrom });
  if (name === undefined) {
    return `must be a path such as params.account, item or item.account, not ${shown(limitKeyFrom)}: write a constant as limitKey`;
  }
  const parameter = declared.find((known) => known.name === name);
  if (parameter === undefined) return `reads params.${name}, which is not a parameter: ${knownNames(declared)}`;
  if (parameter.type !== 'string' && parseResultPath(limitKeyFrom)?.path.length !== 1) {
    return `reads a field of ${name}, whose type ${parameter.type} has none: write params.${name}`;
  }
  const problem = problemOfValue({ limitKeyFrom }, values);
  return problem && `finds no key, because ${problem}`;
}

/** Returns undefined if the value of the job's parameter is a usable key, or is not known yet. */
function problemOfValue(job: KeyFields, values: Values): string | undefined {
  const name = keyParameterOf(job);
  if (!values.some((value) => value.name === name)) return undefined;
  const found = keyFromParameters(job, values);
  return found !== undefined && 'problem' in found ? found.problem : undefined;
}

function isLoop(step: Step | undefined): boolean {
  return step?.forEach !== undefined || step?.items !== undefined;
}
