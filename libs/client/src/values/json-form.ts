// Says how the values that JSON lacks are written, and which of them lose content on the way.
import { types } from 'node:util';
import { isObject, isPlainArray, isPlainObject, type Fields } from './plain.js';

/** Deeper fields are not checked, so that the check can't overflow the stack. */
const MAX_DEPTH = 1_000;

/** Whether `JSON.stringify` writes the whole value correctly by itself. The value must not contain itself. */
export function isOrdinary(value: unknown, depth = 0): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null || value === undefined) return true;
  if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0);
  if (depth === MAX_DEPTH) return true;
  if (!isPlainArray(value) && !isPlainObject(value)) return types.isDate(value) && !Number.isNaN(value.getTime());
  const fields = Object.values(value);
  if (Array.isArray(value) ? fields.length > value.length : hasSymbolKey(value)) return false;
  for (const field of fields) {
    if (!isOrdinary(field, depth + 1)) return false;
  }
  return true;
}

/** Returns what is written in place of a value. The fields of the returned value still need this conversion. */
export function jsonFormOf(value: unknown): unknown {
  if (!isObject(value)) return value;
  if (types.isSet(value)) return [...value];
  if (types.isMap(value)) return hasTextKeys(value) ? Object.fromEntries(value as Map<string, unknown>) : [...value];
  if (types.isTypedArray(value)) return Array.from<number | bigint>(value);
  if (types.isDataView(value)) return [...new Uint8Array(value.buffer, value.byteOffset, value.byteLength)];
  if (types.isAnyArrayBuffer(value)) return [...new Uint8Array(value)];
  if (types.isRegExp(value)) return String(value);
  if (types.isBoxedPrimitive(value)) return value.valueOf();
  return isError(value) ? fieldsOfError(value) : value;
}

/** Says what JSON loses of a value, apart from its fields, and the remedy. Returns undefined if nothing is lost. */
export function lossOf(value: unknown): string | undefined {
  if (typeof value === 'function' || typeof value === 'symbol') return `is a ${typeof value}: send data instead`;
  if (typeof value === 'number' && !Number.isFinite(value)) {
    return 'is NaN or infinite, which JSON writes as null: send null or a string instead';
  }
  if (!isObject(value)) return undefined;
  if (types.isDate(value)) return 'is an invalid Date, which JSON writes as null: send a valid date';
  if (types.isMap(value) && !hasTextKeys(value)) {
    return "is a Map whose keys can't be the keys of an object: send its entries, as in [...map]";
  }
  if (Array.isArray(value)) {
    const hasProperty = Object.keys(value).length > value.length;
    return hasProperty ? 'is an array with a property, which JSON leaves out: put both into an object' : undefined;
  }
  return jsonFormOf(value) === value ? lossOfFields(value) : undefined;
}

function lossOfFields(value: object): string | undefined {
  if (typeof (value as Fields)['then'] === 'function') return 'is a promise: await it first';
  if (hasSymbolKey(value)) return 'has a symbol as a key, which JSON leaves out: use a string as the key';
  if (isPlainObject(value) || !hasHiddenState(value)) return undefined;
  const name: unknown = (value.constructor as { readonly name?: unknown } | undefined)?.name;
  const kind = typeof name === 'string' && name !== '' ? name : 'a class';
  return `is an instance of ${kind}, whose getters, private or inherited fields JSON leaves out: send a plain object, or give the class a toJSON method`;
}

/** Whether an instance has content that is not among its own enumerable fields. */
function hasHiddenState(instance: object): boolean {
  const hasFields = Object.keys(instance).length > 0;
  if (!hasFields && Symbol.toStringTag in instance) return true;
  for (const prototype of classPrototypesOf(instance)) {
    for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
      const isMethod = typeof member.value === 'function';
      if (name === 'constructor') {
        // Only a class's source shows whether it has private fields.
        if (isMethod && Function.prototype.toString.call(member.value).includes('this.#')) return true;
      } else if (isMethod ? !hasFields : !Object.hasOwn(instance, name)) {
        return true;
      }
    }
  }
  return false;
}

/** Yields an instance's prototypes, apart from the `Object.prototype` of its VM context. */
function* classPrototypesOf(instance: object): Generator<object> {
  let prototype = Object.getPrototypeOf(instance) as object;
  while (Object.getPrototypeOf(prototype) !== null) {
    yield prototype;
    prototype = Object.getPrototypeOf(prototype) as object;
  }
}

/** Whether each key of a Map has a text of its own. */
function hasTextKeys(map: ReadonlyMap<unknown, unknown>): boolean {
  const keys = [...map.keys()];
  const hasText = (key: unknown) => ['string', 'number', 'bigint'].includes(typeof key);
  return keys.every(hasText) && new Set(keys.map(String)).size === map.size;
}

function hasSymbolKey(fields: object): boolean {
  // eslint-disable-next-line no-restricted-syntax -- These symbols are keys of the program's own value.
  const symbols = Object.getOwnPropertySymbols(fields);
  return symbols.length > 0 && symbols.some((symbol) => Object.prototype.propertyIsEnumerable.call(fields, symbol));
}

function isError(value: unknown): value is Error {
  return types.isNativeError(value) || value instanceof Error;
}

function fieldsOfError(error: Error): Fields {
  const { name, message, cause, errors } = error as Partial<AggregateError>;
  return { name, message, cause, errors, ...Object.fromEntries(Object.entries(error)) };
}
