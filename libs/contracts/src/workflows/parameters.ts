import { parameterVariable, resolveParameters } from '@synod/jobs';
import type { Parameter, RunInputs } from '@synod/jobs';
import {
  ENUM_NAMES,
  PARAMETER_CHOICES_MAX,
  PARAMETER_DECLARATIONS_MAX_BYTES,
  PARAMETER_NAME_MAX_CHARACTERS,
  PARAMETER_TEXT_MAX_CHARACTERS,
  PARAMETERS_MAX,
} from '@synod/wire';
import type { WireJobSpec, WireParameter } from '@synod/wire';
import { enumCodec } from '../enums.js';
import { patternProblem } from './parameter-patterns.js';
import { checkTotalSize, readGivenValues, readValues, valueProblem } from './parameter-values.js';
import { enumValue } from '../validation/reader.js';
import { USE_DESCRIPTION } from '../validation/rules.js';
import { pathOf } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';

const NAME_RULE = {
  maxCharacters: PARAMETER_NAME_MAX_CHARACTERS,
  pattern: /^[A-Za-z][\w-]*$/,
  form: `ASCII: a letter, then letters, digits, "_" or "-" ${USE_DESCRIPTION}`,
  required: true,
};
const TEXT_RULE = { maxCharacters: PARAMETER_TEXT_MAX_CHARACTERS };

const readType = enumValue(enumCodec(ENUM_NAMES.ParameterType), 'string');

/** Reads the declarations in the field `params`. The result is valid only if no violations were added. */
export function readParameters(value: unknown, prefix: string, violations: Violations): readonly Parameter[] {
  const wires = violations.messages(prefix, 'params', value, PARAMETERS_MAX) as readonly WireParameter[];
  const declared = wires.map((wire, index) => readParameter(wire, pathOf(prefix, `params[${index}]`), violations));
  checkVariables(declared, prefix, violations);
  checkTotalSize(resolveParameters(declared), pathOf(prefix, 'params'), violations);
  const bytes = Buffer.byteLength(JSON.stringify(declared));
  if (bytes > PARAMETER_DECLARATIONS_MAX_BYTES) {
    const most = `at most ${PARAMETER_DECLARATIONS_MAX_BYTES} are allowed: shorten the lists and descriptions`;
    violations.add(prefix, 'params', `take ${bytes} bytes; ${most}`);
  }
  return declared;
}

function readParameter(wire: WireParameter, prefix: string, violations: Violations): Parameter {
  const name = violations.text(prefix, 'name', wire.name, NAME_RULE);
  const type = readType(wire.type, violations, prefix, 'type');
  const description = violations.text(prefix, 'description', wire.description, TEXT_RULE);
  const pattern = readPattern(wire.pattern, prefix, violations);
  const choices = violations.list(prefix, 'enum', wire.enum, PARAMETER_CHOICES_MAX) as readonly string[];
  const format = { name, type, ...(pattern === '' ? {} : { pattern }) };
  for (const [index, choice] of choices.entries()) {
    const problem = valueProblem(format, choice);
    if (problem !== undefined) violations.add(prefix, `enum[${index}]`, problem);
  }
  const parameter = {
    ...format,
    ...(wire.default === undefined ? {} : { default: wire.default }),
    ...(choices.length === 0 ? {} : { enum: choices }),
    ...(description === '' ? {} : { description }),
  };
  const problem = wire.default === undefined ? undefined : valueProblem(parameter, wire.default);
  if (problem !== undefined) violations.add(prefix, 'default', problem);
  return parameter;
}

/** Returns a pattern that compiles, or else an empty text. */
function readPattern(value: unknown, prefix: string, violations: Violations): string {
  const pattern = violations.text(prefix, 'pattern', value, TEXT_RULE);
  if (pattern === '' || pattern.length > TEXT_RULE.maxCharacters) return '';
  const problem = patternProblem(pattern);
  if (problem === undefined) return pattern;
  violations.add(prefix, 'pattern', problem);
  return '';
}

/** Refuses names that arrive in the same variable, such as `dryRun` and `dry_run`. */
function checkVariables(declared: readonly Parameter[], prefix: string, violations: Violations): void {
  const owners = new Map<string, string>();
  for (const [index, { name }] of declared.entries()) {
    const variable = parameterVariable(name);
    const owner = owners.get(variable);
    if (owner === undefined) owners.set(variable, name);
    else violations.add(prefix, `params[${index}].name`, `would share $${variable} with ${owner}: rename one of them`);
  }
}

/** Whether a job spec declares parameters or gives values for any. */
export function hasParameters({ params, paramValues }: Partial<WireJobSpec>): boolean {
  if (params !== undefined && params.length > 0) return true;
  return paramValues !== undefined && Object.keys(paramValues).length > 0;
}

/** Reads a submitted job's declarations, and checks its values against them. */
export function readSubmittedParameters(
  wire: WireJobSpec,
  prefix: string,
  violations: Violations,
): { readonly declared: readonly Parameter[]; readonly inputs: RunInputs } {
  const declared = readParameters(wire.params, prefix, violations);
  const given = readGivenValues(wire.paramValues, prefix, 'param_values', violations);
  return { declared, inputs: { params: readValues(declared, given, pathOf(prefix, 'param_values'), violations) } };
}

/** Refuses parameters on a job that gets them from elsewhere. `advice` says where they belong. */
export function refuseParameters(wire: WireJobSpec, prefix: string, advice: string, violations: Violations): void {
  if (!hasParameters(wire)) return;
  violations.add(prefix, wire.params?.length ? 'params' : 'param_values', `does not belong here: ${advice}`);
}

/** Refuses required parameters in a schedule whose runs have nobody who could give a value. */
export function requireDefaults(declared: readonly Parameter[], why: string, violations: Violations): void {
  for (const [index, parameter] of declared.entries()) {
    if (parameter.default === undefined) violations.add('spec', `params[${index}]`, `needs a default, because ${why}`);
  }
}
