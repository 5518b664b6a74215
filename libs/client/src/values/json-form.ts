// Says how the values that JSON lacks are written, and which of them lose content on the way.
import { types } from 'node:util';
import { classNameOf, inheritedMembersOf, isObject, isPlainArray, isPlainObject, type Fields } from './plain.js';
import { isRoundedFraction } from './read-json.js';

/** Deeper fields are not checked, so that the check can't overflow the stack. */
const MAX_DEPTH = 1_000;
const PLAIN_FORM = 'send a plain object, or give the class a toJSON method';

/** What `JSON.rawJSON` returns: the literal of a number, a string, a boolean or null, which is written as it is. */
interface RawJson {
  readonly rawJSON: string;
}

/** Whether a value comes from `JSON.rawJSON`. Always false on Node 20, which lacks that function. */
const isRawJson = (Reflect.get(JSON, 'isRawJSON') ?? (() => false)) as (value: unknown) => value is RawJson;

/** Whether `JSON.stringify` and `JSON.parse` can be trusted with the whole value. The value must not contain itself. */
export function isOrdinary(value: unknown, depth = 0): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null || value === undefined) return true;
  if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0);
  if (depth === MAX_DEPTH) return true;
  if (isPlainArray(value)) {
    for (const item of value) if (!isOrdinary(item, depth + 1)) return false;
    // Counting the values is much cheaper than listing the keys, which creates a string for each index.
    return Object.values(value).length <= value.length;
  }
  if (!isPlainObject(value)) return types.isDate(value) && !Number.isNaN(value.getTime());
  for (const key of Object.keys(value)) if (!isOrdinary(value[key], depth + 1)) return false;
  return !hasSymbolKey(value) && !isRawJson(value);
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
  if (isRawJson(value)) return lossOfLiteral(value.rawJSON);
  if (types.isDate(value)) return 'is an invalid Date, which JSON writes as null: send a valid date';
  if (types.isMap(value) && !hasTextKeys(value)) {
    return "is a Map whose keys can't be the keys of an object: send its entries, as in [...map]";
  }
  if (Array.isArray(value)) {
    const hasProperty = Object.keys(value).length > value.length;
    return hasProperty ? 'is an array with a property, which JSON leaves out: put both into an object' : undefined;
  }
  if (jsonFormOf(value) === value) return lossOfFields(value);
  if (isError(value) || !hasFieldBesideContent(value)) return undefined;
  return `is an instance of ${classNameOf(value)} with a field beside its content, which JSON leaves out: put both into an object`;
}

/** Says that JSON leaves out an instance's getters. They may only repeat its fields, so this is no certain loss. */
export function possibleLossOf(value: unknown): string | undefined {
  if (!isObject(value) || isPlainObject(value) || Array.isArray(value) || jsonFormOf(value) !== value) return undefined;
  const inheritsOnlyMethods = inheritedMembersOf(value).every(([, member]) => typeof member.value === 'function');
  if (inheritsOnlyMethods && !hasSymbolKey(value)) return undefined;
  return `is an instance of ${classNameOf(value)}, and arrives without its getters and private fields: ${PLAIN_FORM}`;
}

function lossOfLiteral(literal: string): string | undefined {
  const isNumber = /^-?\d/.test(literal);
  if (!isNumber || !isRoundedFraction(literal)) return undefined;
  return 'is raw JSON with more digits than a JavaScript number holds: send it as a string';
}

/** Whether a Set, a Map or another value that is written as its content also has a field with data. */
function hasFieldBesideContent(value: Fields): boolean {
  // The indexes come first among the keys.
  const indexCount = types.isTypedArray(value) || types.isStringObject(value) ? value.length : 0;
  const names = Object.keys(value).slice(indexCount);
  return names.some((name) => value[name] !== undefined && holdsData(value, name));
}

function lossOfFields(value: object): string | undefined {
  if (typeof (value as Fields)['then'] === 'function') return 'is a promise: await it first';
  if (isPlainObject(value)) {
    return hasSymbolKey(value) ? 'has a symbol as a key, which JSON leaves out: use a string as the key' : undefined;
  }
  if (Object.keys(value).length > 0 || inheritedMembersOf(value).length === 0) return undefined;
  return `is an instance of ${classNameOf(value)} without a public field, which JSON writes as {}: ${PLAIN_FORM}`;
}

/** Whether each key of a Map has a text of its own. */
function hasTextKeys(map: ReadonlyMap<unknown, unknown>): boolean {
  const keys = [...map.keys()];
  const hasText = (key: unknown) => ['string', 'number', 'bigint'].includes(typeof key);
  return keys.every(hasText) && new Set(keys.map(String)).size === map.size;
}

/** Whether an object has data under a symbol. A function there is a hook, such as that for `util.inspect`. */
function hasSymbolKey(fields: object): boolean {
  // eslint-disable-next-line no-restricted-syntax -- These symbols are keys of the program's own value.
  const symbols = Object.getOwnPropertySymbols(fields);
  return symbols.length > 0 && symbols.some((symbol) => holdsData(fields, symbol));
}

function holdsData(fields: object, key: string | symbol): boolean {
  return Object.prototype.propertyIsEnumerable.call(fields, key) && typeof Reflect.get(fields, key) !== 'function';
}

function isError(value: unknown): value is Error {
  return types.isNativeError(value) || value instanceof Error;
}

/** The standard fields of errors are not enumerable. `error` and `suppressed` are those of a SuppressedError. */
function fieldsOfError(given: Error): Fields {
  const { name, message, cause, errors, error, suppressed } = given as Error & Fields;
  return { name, message, cause, errors, error, suppressed, ...Object.fromEntries(Object.entries(given)) };
}
