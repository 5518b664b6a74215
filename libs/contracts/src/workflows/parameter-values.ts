import { problemWithoutPattern, resolveParameters, totalSizeProblem } from '@synod/jobs';
import type { Parameter, ParameterValue } from '@synod/jobs';
import { PARAMETERS_MAX } from '@synod/wire';
import type { FieldViolation } from '@synod/wire';
import { matchesPattern } from './parameter-patterns.js';
import { shown } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';

/** Values for parameters by name, as a caller gave them. */
export type GivenValues = Readonly<Record<string, string>>;

const MISSING_VALUE = 'is missing: give a value, because the parameter has no default';

/** Says why the parameter can't have the value. Returns undefined if it can. */
export function valueProblem(parameter: Parameter, value: string): string | undefined {
  const { pattern } = parameter;
  const problem = problemWithoutPattern(parameter, value);
  if (problem !== undefined || pattern === undefined || matchesPattern(pattern, value)) return problem;
  return `must match the pattern ${pattern} as a whole, and ${shown(value)} does not`;
}

/** Completes a message about an unknown name with the names that are known. */
export function knownNames(declared: readonly Pick<Parameter, 'name'>[]): string {
  return declared.length === 0 ? 'none are declared' : `known are ${declared.map(({ name }) => name).join(', ')}`;
}

/** Reads a map of values whose declarations are not known yet. */
export function readGivenValues(value: unknown, prefix: string, field: string, violations: Violations): GivenValues {
  return violations.map(prefix, field, value, PARAMETERS_MAX, () => undefined);
}

/**
 * Checks the values that a caller gave for a run, and returns the value of every parameter, with the defaults filled
 * in. `path` names the field that holds the values. The result is valid only if no violations were added.
 */
export function readValues(
  declared: readonly Parameter[],
  given: GivenValues,
  path: string,
  violations: Violations,
): readonly ParameterValue[] {
  for (const [name, value] of Object.entries(given)) {
    const parameter = declared.find((known) => known.name === name);
    const problem = parameter ? valueProblem(parameter, value) : `is not a parameter: ${knownNames(declared)}`;
    if (problem !== undefined) violations.add('', `${path}[${shown(name)}]`, problem);
  }
  for (const { name, default: fallback } of declared) {
    if (fallback !== undefined || Object.hasOwn(given, name)) continue;
    violations.add('', `${path}[${shown(name)}]`, MISSING_VALUE);
  }
  const values = resolveParameters(declared, given);
  checkTotalSize(values, path, violations);
  return values;
}

/** Whether a violation says only that a required parameter has no value, which a job file doesn't have to give. */
export function isMissingValue({ description }: FieldViolation): boolean {
  return description === MISSING_VALUE;
}

export function checkTotalSize(values: readonly ParameterValue[], path: string, violations: Violations): void {
  const problem = totalSizeProblem(values);
  if (problem !== undefined) violations.add('', path, problem);
}
