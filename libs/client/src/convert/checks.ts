import { messageShape, TOKEN_FIELDS, ENUM_NAMES } from '@synod/wire';
import type { FieldShape } from '@synod/wire';
import { settingsOf } from '../arguments/settings.js';
import { invalid, SynodClientError } from '../errors.js';
import { isObject, isPlainObject, isUnset, type Fields } from '../values/plain.js';
import { refusedValue } from '../values/text-of.js';
import { fieldHint } from './field-hints.js';
import { givenBytes, givenEntries, givenText } from './loose-fields.js';

export { invalid };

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
  throw invalid(field, value === undefined ? 'is missing' : `must be an object, not ${refusedValue(value)}`);
}

/** Validates the value of one request field, and returns a copy of it. @throws SynodClientError `invalidArgument` */
type Check = (value: unknown, path: string, name: string) => unknown;

const checks = new Map<string, ReadonlyMap<string, Check>>();

/**
 * In the maps of these messages, an entry that is undefined or null counts as not given. Filters are not among them,
 * because leaving out a condition would select more jobs.
 */
const MESSAGES_WITH_OPTIONAL_ENTRIES: ReadonlySet<string> = new Set([
  'JobSpec',
  'ExecTask',
  'HttpTask',
  'WorkflowTask',
]);

const FILTER_MESSAGES: ReadonlySet<string> = new Set(['JobFilter', 'ListJobsRequest']);
const KEY_FILTERS = ['uniqueKey', 'uniqueKeys', 'limitKey'];

/**
 * Refuses a filter that names a key without a value. The caller means the jobs of one key, and would get or cancel all.
 * @throws SynodClientError `invalidArgument`
 */
export function checkKeyFilter(filter: object, path = ''): void {
  if (!isObject(filter)) return;
  for (const name of KEY_FILTERS) {
    const value = filter[name];
    if (name in filter && (isUnset(value) || value === '' || (Array.isArray(value) && value.length === 0))) {
      throw invalid(`${path}${name}`, 'is empty or undefined: give a key, or leave it out');
    }
  }
}

/**
 * Validates `given` against a proto message. Rejects unknown fields, fractional integers and unknown enum values, which
 * serialization would silently drop or change. Value ranges are left to the coordinator. Returns a deep copy, so that
 * the caller may change its objects while the request waits to be sent or retried.
 * @throws SynodClientError `invalidArgument`
 */
export function checked<Given extends object>(message: string, given: Given, path = ''): Given {
  if (FILTER_MESSAGES.has(message)) checkKeyFilter(given, path);
  const known = checksOf(message);
  const fields = (
    isPlainObject(given) ? given : settingsOf(given, path.slice(0, -1) || 'request', known.keys())
  ) as Fields;
  const copy: Record<string, unknown> = {};
  for (const name in fields) {
    const value = fields[name];
    if (value === undefined) continue;
    const check = known.get(name);
    if (check === undefined) throw unknownField(message, name, path);
    copy[name] = check(value, path, name);
  }
  return copy as Given;
}

const fieldNames = new Map<string, readonly string[]>();

export function fieldNamesOf(message: string): readonly string[] {
  let names = fieldNames.get(message);
  if (names === undefined) {
    names = messageShape(message).fields.map(({ name }) => name);
    fieldNames.set(message, names);
  }
  return names;
}

/**
 * Returns the caller's object for a proto message as a plain object. Call it before you spread that object, which
 * would drop its getters and inherited fields.
 * @throws SynodClientError `invalidArgument`
 */
export function fieldsOf<Given>(message: string, given: Given, field: string): Given {
  return settingsOf(given, field, fieldNamesOf(message));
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
  if (field.isMap) return checkOfMap(message, field);
  const check = TOKEN_FIELDS.has(`${message}.${field.name}`) ? anything : checkOfItem(field);
  if (field.repeated) return checkOfList(check);
  if (field.type !== 'string' && field.type !== 'bytes') return check;
  // The protobuf library takes a text or bytes field that is null as not given.
  return (value, path, name) => (value === null ? value : check(value, path, name));
}

function checkOfList(check: Check): Check {
  return (list, path, name) => {
    if (!Array.isArray(list)) throw invalid(`${path}${name}`, `must be a list, not ${refusedValue(list)}`);
    return Array.from(list, (item, index) => check(item, path, `${name}[${index}]`));
  };
}

function checkOfMap(message: string, { type }: FieldShape): Check {
  const check = type === 'string' ? checkText : anything;
  const dropsUnset = MESSAGES_WITH_OPTIONAL_ENTRIES.has(message);
  return (map, path, name) => {
    if (map === null) return map;
    const entries = givenEntries(map, path + name).filter(([, value]) => !(dropsUnset && isUnset(value)));
    return Object.fromEntries(entries.map(([key, value]) => [key, check(value, `${path}${name}.`, key)]));
  };
}

/** A check that accepts any value. It is for fields that the protobuf library converts or rejects by itself. */
const anything: Check = (value) => value;

/** Refuses half of a surrogate pair, which encoding would replace with another character. */
function checkText(value: unknown, path: string, name: string): unknown {
  if (typeof value !== 'string') return givenText(value, path + name);
  if (value.isWellFormed()) return value;
  throw invalid(`${path}${name}`, 'is not valid Unicode: remove the half of a surrogate pair, or use base64');
}

function checkOfType(type: 'boolean' | 'number', form: string): Check {
  return (value, path, name) => {
    if (value === null || (typeof value === type && !Number.isNaN(value))) return value;
    throw invalid(`${path}${name}`, `must be ${form}, not ${refusedValue(value)}`);
  };
}

function checkOfItem({ kind, type }: FieldShape): Check {
  if (kind === 'message')
    return (value, path, name) => checked(type, required(value as object, `${path}${name}`), `${path}${name}.`);
  if (type === 'string') return checkText;
  if (type === 'bytes') return givenBytes;
  if (type === 'bool') return checkOfType('boolean', 'true or false');
  if (type === 'double' || type === 'float') return checkOfType('number', 'a number');
  if (kind === 'enum') {
    const words = ENUM_NAMES[type as keyof typeof ENUM_NAMES];
    const form = `is one of ${Object.keys(words).join(', ')}`;
    return (word, path, name) => {
      if (!Object.hasOwn(words, word as string)) throw invalid(`${path}${name}`, `${form}, not ${refusedValue(word)}`);
      return word;
    };
  }
  const range = INTEGERS[type];
  if (range === undefined) return anything;
  const [min, max, form] = range;
  return (value, path, name) => {
    if (!Number.isInteger(value) || (value as number) < min || (value as number) > max)
      throw invalid(`${path}${name}`, `is a whole number ${form}, not ${refusedValue(value)}`);
    return value;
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
