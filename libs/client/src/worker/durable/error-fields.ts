import { types } from 'node:util';
import { isObject, isPlainArray, isPlainObject, type Fields } from '../../values/plain.js';
import { unlessThrown, validStart } from '../../values/text-of.js';
import { isUnrecoverable, UnrecoverableError } from '../handlers/retries.js';
import type { Safeguard } from '../core/safeguard.js';
import { classNamesOf, prototypesOf, replayedClassNames } from './class-names.js';

/** A thrown object, as JSON can hold it. */
export interface ObjectDescription {
  readonly isError?: true;
  readonly isUnrecoverable?: true;
  readonly classes?: readonly string[];
  readonly name?: string;
  readonly message?: string;
  readonly fields?: Fields;
  /** The fields that hold further errors. */
  readonly inner?: Readonly<Record<string, Description>>;
  /** The names of the methods, and of the fields whose values are not stored. */
  readonly missing?: readonly string[];
}

export type Description = ObjectDescription | { readonly value: unknown } | { readonly items: readonly Description[] };

/** What an attempt provides for creating its stored errors again. */
export interface ErrorReplay {
  /** Called when code reads a field that the first error had, but whose value is not stored. */
  readonly onMissingField: (name: string) => void;
  readonly safeguards: readonly Safeguard[];
}

/** Loggers read these fields of every error, so they are stored even if only a part of them can be. */
const INNER_FIELDS = new Set(['cause', 'errors']);
const SKIPPED_FIELDS = new Set(['constructor', 'stack', 'toJSON', 'toString', '__proto__']);
/** Bun gives each error these hidden fields. Like the stack, they only say where the error was created. */
const POSITION_FIELDS = new Set(['line', 'column', 'originalLine', 'originalColumn', 'sourceURL']);
/** Matches the names of fields that often hold credentials. */
const SECRET_NAME = /auth|cookie|credential|password|secret|token|api[-_]?key|headers|config|options|request$/i;
const MAX_INNER_DEPTH = 4;
const MAX_INNER_ERRORS = 20;
const MIN_MESSAGE_CHARACTERS = 40;
const MAX_VALUE_DEPTH = 8;
const BUILT_IN_CLASSES = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];

/** Describes a thrown value. A field whose JSON is longer than `maxCharacters` counts as missing. */
export function describe(value: unknown, maxCharacters: number, depth = 0): Description {
  if (!isObject(value)) return { value: isJson(value) ? value : null };
  if (Array.isArray(value)) return { items: value.map((item) => describe(item, maxCharacters, depth + 1)) };
  const isError = types.isNativeError(value) || value instanceof Error;
  const fields: Record<string, unknown> = {};
  const inner: Record<string, Description> = {};
  const missing: string[] = [];
  for (const name of fieldNamesOf(value)) {
    if (isError && (name === 'name' || name === 'message' || isPosition(value, name))) continue;
    const field = unlessThrown(() => value[name]);
    if (field === undefined) continue;
    if (isStorable(name, field) && JSON.stringify(field).length <= maxCharacters) fields[name] = field;
    else if (INNER_FIELDS.has(name) && hasRoom(field, depth)) inner[name] = describe(field, maxCharacters, depth + 1);
    else missing.push(name);
  }
  const classes = classNamesOf(value);
  const message = isError ? validStart(String(value.message), Math.max(maxCharacters, MIN_MESSAGE_CHARACTERS)) : '';
  return {
    ...(isError && { isError, name: String(value.name), message }),
    ...(isUnrecoverable(value) && { isUnrecoverable: true }),
    ...(classes.length > 0 && { classes }),
    ...(Object.keys(fields).length > 0 && { fields }),
    ...(Object.keys(inner).length > 0 && { inner }),
    ...(missing.length > 0 && { missing }),
  };
}

/** Creates a value like the described one. */
export function recreate(description: Description, replay: ErrorReplay): unknown {
  if ('items' in description) return description.items.map((item) => recreate(item, replay));
  if ('value' in description) return description.value;
  const created = description.isError ? createError(description) : {};
  for (const [name, value] of Object.entries(description.fields ?? {})) setField(created, name, value);
  for (const [name, inner] of Object.entries(description.inner ?? {})) {
    setField(created, name, recreate(inner, replay));
  }
  for (const name of description.missing ?? []) {
    Object.defineProperty(created, name, {
      configurable: true,
      get: () => replay.onMissingField(name),
      set: (value: unknown) => setField(created, name, value),
    });
  }
  if (replayedClassNames.has(created)) {
    for (const safeguard of replay.safeguards) safeguard.errorReplayed?.(created as Error, description.missing ?? []);
  }
  return created;
}

function createError({ classes = [], name = 'Error', message, isUnrecoverable }: ObjectDescription): Error {
  if (classes.includes('DOMException')) return new DOMException(message, name);
  const builtIn = BUILT_IN_CLASSES.find((it) => classes.includes(it.name)) ?? Error;
  const Base: new (message?: string) => Error = isUnrecoverable ? UnrecoverableError : builtIn;
  const [className = Base.name] = classes;
  // Some programs compare `error.constructor.name`.
  const Named =
    className === Base.name ? Base : Object.defineProperty(class extends Base {}, 'name', { value: className });
  const error = new Named(message);
  if (error.name !== name) error.name = name;
  if (classes.length > 0) replayedClassNames.set(error, classes);
  return error;
}

function setField(target: object, name: string, value: unknown): void {
  Object.defineProperty(target, name, { value, configurable: true, enumerable: true, writable: true });
}

/**
 * Lists the names of an object's fields, including inherited getters and methods. A DOMException's inherited fields are
 * left out, because its constructor restores them.
 */
function fieldNamesOf(value: object): Set<string> {
  const owners = value instanceof DOMException ? [value] : [value, ...prototypesOf(value)];
  return new Set(owners.flatMap((it) => Object.getOwnPropertyNames(it)).filter((name) => !SKIPPED_FIELDS.has(name)));
}

function isPosition(error: object, name: string): boolean {
  if (process.versions['bun'] === undefined || !POSITION_FIELDS.has(name)) return false;
  return Object.getOwnPropertyDescriptor(error, name)?.enumerable === false;
}

function hasRoom(field: unknown, depth: number): boolean {
  return depth < MAX_INNER_DEPTH && !(Array.isArray(field) && field.length > MAX_INNER_ERRORS);
}

function isStorable(name: string, value: unknown, depth = 0): boolean {
  return (typeof value === 'boolean' || typeof value === 'number' || !SECRET_NAME.test(name)) && isJson(value, depth);
}

/** Whether JSON gives back an equal value, and the value has no field for credentials. */
function isJson(value: unknown, depth = 0): boolean {
  if (depth > MAX_VALUE_DEPTH) return false;
  if (isPlainArray(value)) return value.every((item) => isJson(item, depth + 1));
  if (isPlainObject(value)) {
    return Object.entries(value).every(([name, field]) => field === undefined || isStorable(name, field, depth + 1));
  }
  return value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
}
