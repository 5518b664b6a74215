import type { GivenParameter } from '@synod/wire';
import type { Parameter } from '../generated/api-types.js';
import type { ParameterValues } from '../types.js';
import { fieldsOf, invalid, required } from './checks.js';
import { givenEntries } from './loose-fields.js';

/** Converts the defaults and allowed values of parameters to text. @throws SynodClientError `invalidArgument` */
export function givenParameters(params: readonly Parameter[]): readonly GivenParameter[] {
  if (!Array.isArray(params)) throw invalid('params', "must be a list, such as [{ name: 'region', default: 'eu' }]");
  return params.map((parameter: Parameter, index) => {
    const field = `params[${index}]`;
    const { default: fallback, enum: choices = [], ...others } = fieldsOf('Parameter', parameter, field);
    if (!Array.isArray(choices)) throw invalid(`${field}.enum`, 'must be a list');
    return {
      ...others,
      default: fallback === undefined ? undefined : valueText(fallback, `${field}.default`),
      enum: choices.map((choice, at) => valueText(choice, `${field}.enum[${at}]`)),
    };
  });
}

/**
 * Converts the values of parameters to text. An undefined value is left out, so its parameter gets its default.
 * @throws SynodClientError `invalidArgument`
 */
export function givenValues(values: ParameterValues, field: string): Readonly<Record<string, string>> {
  const given = givenEntries(required(values, field), field).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([name, value]) => [name, valueText(value, `${field}.${name}`)]));
}

function valueText(value: unknown, field: string): string {
  if (typeof value === 'string') {
    // Encoding would replace half of a surrogate pair with another character.
    if (!value.isWellFormed()) throw invalid(field, 'is not valid Unicode: encode binary data as base64');
    return value;
  }
  if (typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  if (typeof value !== 'number' || !Number.isFinite(value)) {
    throw invalid(field, 'must be a string, a finite number, a bigint or a boolean');
  }
  if (Math.abs(value) > Number.MAX_SAFE_INTEGER) {
    throw invalid(field, 'is too large for a number, and may have lost digits: give a string or a bigint');
  }
  return String(value);
}
