// Checks the parameter values that a request gives for one run of a stored definition.
import { typeProblem } from '@synod/jobs';
import type { JobSpec, Parameter, ParameterValue, ScheduleSpec } from '@synod/jobs';
import { shown, Violations } from '../validation/violations.js';
import { checkKeyValues } from './limit-key-paths.js';
import { checkTotalSize, knownNames, readGivenValues, readValues, valueProblem } from './parameter-values.js';
import type { GivenValues } from './parameter-values.js';

/** Checks the values that a trigger or a backfill gives for a schedule's parameters. Throws `invalidRequest`. */
export function checkScheduleValues(
  { job, params = [] }: Pick<ScheduleSpec, 'job' | 'params'>,
  given: GivenValues = {},
): void {
  const violations = new Violations();
  checkKeyValues(job, readValues(params, given, 'params', violations), 'params', violations);
  violations.throwIfAny();
}

/**
 * Returns the values of a run, with those that the field `params` of a request replaces. A given value must fit both
 * the run's type and the schedule's present declaration. Throws `invalidRequest`.
 */
export function changedValuesFromWire(
  wire: unknown,
  run: JobSpec,
  declared: readonly Parameter[],
): readonly ParameterValue[] {
  const violations = new Violations();
  const values = run.inputs?.params ?? [];
  const given = new Map(Object.entries(readGivenValues(wire, '', 'params', violations)));
  const changeable = declared.filter(({ name }) => values.some((value) => value.name === name));
  for (const [name, value] of given) {
    const parameter = changeable.find((known) => known.name === name);
    const type = values.find((known) => known.name === name)?.type;
    const problem =
      parameter === undefined || type === undefined
        ? `is not a parameter of both the run and its schedule: ${knownNames(changeable)}`
        : (valueProblem(parameter, value) ?? typeProblem(type, value));
    if (problem !== undefined) violations.add('', `params[${shown(name)}]`, problem);
  }
  const changed = values.map((value) => ({ ...value, value: given.get(value.name) ?? value.value }));
  checkTotalSize(changed, 'params', violations);
  checkKeyValues(run, changed, 'params', violations);
  violations.throwIfAny();
  return changed;
}
