import { messageShape, TOKEN_FIELDS, ENUM_NAMES } from '@synod/wire';
import type { FieldShape } from '@synod/wire';
import { clientError, SynodClientError } from '../errors.js';
import { fieldHint } from './field-hints.js';

/** Creates an `invalidArgument` error. `description` follows the field name, as in `must be …` or `is missing`. */
export function invalid(field: string, description: string): SynodClientError {
  return clientError('invalidArgument', `${field} ${description}`, { violations: [{ field, description }] });
}

/** Creates the error for a field that the proto message doesn't have, with a hint at what to write instead. */
export function unknownField(message: string, name: string, path = ''): SynodClientError {
  return invalid(`${path}${name}`, `is not a known field: ${fieldHint(message, name)}`);
}

/** Runs `convert`, and prefixes the field path of any validation error with `field`. */
export function within<Wire>(field: string, convert: () => Wire): Wire {
  try {
    return convert();
  } catch (error) {
    const [violation] = error instanceof SynodClientError ? error.facts.violations : [];
    throw violation === undefined ? error : invalid(`${field}.${violation.field}`, violation.description);
  }
}

/**
 * Checks that `value` is an object, because JavaScript callers are not type-checked.
 * @throws SynodClientError `invalidArgument`
 */
export function required<Value>(value: Value, field: string): Value {
  if (typeof value === 'object' && value !== null) return value;
  throw invalid(field, value === undefined ? 'is missing' : `must be an object, not ${JSON.stringify(value)}`);
}

/** Validates the value of one request field. @throws SynodClientError `invalidArgument` */
type Check = (value: unknown, path: string, name: string) => void;

const checks = new Map<string, ReadonlyMap<string, Check>>();

/**
 * Validates `given` against a proto message, and returns it. Rejects unknown fields, fractional integers and unknown
 * enum values, which serialization would silently drop or change. Value ranges are left to the coordinator.
 * @throws SynodClientError `invalidArgument`
 */
export function checked<Given extends object>(message: string, given: Given, path = ''): Given {
  const known = checksOf(message);
  for (const name in given) {
    const value = given[name];
    if (value === undefined) continue;
    const check = known.get(name);
    if (check === undefined) throw unknownField(message, name, path);
    check(value, path, name);
  }
  return given;
}

function checksOf(message: string): ReadonlyMap<string, Check> {
  let known = checks.get(message);
  if (known === undefined) {
    const { fields } = messageShape(message);
    known = new Map(fields.map((field) => [field.name, checkOf(message, field)]));
    checks.set(message, known);
  }
  return known;
}

function checkOf(message: string, field: FieldShape): Check {
  const check = TOKEN_FIELDS.has(`${message}.${field.name}`) || field.isMap ? anything : checkOfItem(field);
  if (!field.repeated) return check;
  return (list, path, name) => {
    if (!Array.isArray(list)) throw invalid(`${path}${name}`, `must be a list, not ${JSON.stringify(list)}`);
    for (let index = 0; check !== anything && index < list.length; index += 1)
      check(list[index], path, `${name}[${index}]`);
  };
}

/** A check that accepts any value. It is for fields that the protobuf library converts or rejects by itself. */
const anything: Check = () => undefined;

function checkOfItem({ kind, type }: FieldShape): Check {
  if (kind === 'message')
    return (value, path, name) => void checked(type, required(value as object, `${path}${name}`), `${path}${name}.`);
  if (kind === 'enum') {
    const words = ENUM_NAMES[type as keyof typeof ENUM_NAMES];
    const form = `is one of ${Object.keys(words).join(', ')}`;
    return (word, path, name) => {
      if (!Object.hasOwn(words, word as string)) throw invalid(`${path}${name}`, `${form}, not ${String(word)}`);
    };
  }
  const range = INTEGERS[type];
  if (range === undefined) return anything;
  const [min, max, form] = range;
  return (value, path, name) => {
    if (!Number.isInteger(value) || (value as number) < min || (value as number) > max)
      throw invalid(`${path}${name}`, `is a whole number ${form}, not ${String(value)}`);
  };
}

const INT32 = [-(2 ** 31), 2 ** 31 - 1, 'below 2^31'] as const;

const INTEGERS: Readonly<Record<string, readonly [min: number, max: number, form: string]>> = {
  int32: INT32,
  sint32: INT32,
  uint32: [0, 2 ** 32 - 1, 'from 0 to 4,294,967,295'],
  int64: [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER, 'below 2^53'],
  uint64: [0, Number.MAX_SAFE_INTEGER, 'from 0 on, below 2^53'],
};
