import { types } from 'node:util';
import { valueChanged, type FieldPath, type Problem } from './field-warnings.js';
import { isPlainArray, isPlainObject, type Fields } from './plain.js';

/** A field that is different after a round trip through JSON. */
export interface JsonChange {
  readonly path: FieldPath;
  readonly value: unknown;
  readonly problem: Problem;
}

/** Deeper fields are not checked, so that the check can't overflow the stack. */
const MAX_DEPTH = 1_000;
/** From here on, JSON has a number with an exponent, which no language takes for an exact integer. */
const EXPONENT_FROM = 1e21;

const NOT_FINITE = valueChanged('is NaN or infinite, and arrives as null: send null or a string instead');
const UNDEFINED_ITEM = valueChanged('is undefined, and arrives as null: send null, or leave the item out');
const NOT_DATA = valueChanged('is a function or a symbol, which is not sent: send data instead');
const SYMBOL_KEY = valueChanged('has a symbol as a key, which is not sent: use a string as the key');
const ARRAY_PROPERTY = valueChanged('is a property of an array, which is not sent: put both into an object');
const UNSAFE_INTEGER = valueChanged('is an integer beyond 2^53, and may have lost digits: send it as a string');

/** Finds the fields of a value that JSON changes, in one pass. The value must be one that `JSON.stringify` accepts. */
export class JsonChanges {
  readonly found: JsonChange[] = [];
  /** `JSON.stringify` writes -0 as 0. That is not listed as a change, because JSON itself can hold -0. */
  hasNegativeZero = false;
  private readonly path: (string | number)[] = [];

  constructor(value: unknown) {
    this.visit(value);
  }

  private visit(value: unknown): void {
    if (typeof value === 'string' || typeof value === 'boolean' || value === null) return;
    if (typeof value === 'number') this.visitNumber(value);
    else if (value === undefined) this.add(value, UNDEFINED_ITEM);
    else if (typeof value === 'function' || typeof value === 'symbol') this.add(value, NOT_DATA);
    else if (typeof (value as Fields)['toJSON'] === 'function') this.add(value, problemOfConverted(value));
    else if (isPlainArray(value)) this.visitArray(value);
    else if (isPlainObject(value)) this.visitObject(value);
    else this.add(value, problemOfInstance(value));
  }

  private visitNumber(value: number): void {
    const size = Math.abs(value);
    if (size <= Number.MAX_SAFE_INTEGER) this.hasNegativeZero ||= Object.is(value, -0);
    else if (!Number.isFinite(value)) this.add(value, NOT_FINITE);
    else if (size < EXPONENT_FROM && BigInt(value) !== BigInt(String(value))) this.add(value, UNSAFE_INTEGER);
  }

  private visitArray(items: readonly unknown[]): void {
    for (let index = 0; index < items.length; index += 1) this.visitField(index, items[index]);
    // Counting the values is much cheaper than listing the keys, which creates a string for each index.
    if (Object.values(items).length <= items.length) return;
    const [property = ''] = Object.keys(items).slice(-1);
    this.found.push({ path: [...this.path, property], value: Reflect.get(items, property), problem: ARRAY_PROPERTY });
  }

  private visitObject(fields: Fields): void {
    for (const key of Object.keys(fields)) {
      const value = fields[key];
      // An undefined field is left out, and the receiver reads it as undefined again.
      if (value !== undefined) this.visitField(key, value);
    }
    // eslint-disable-next-line no-restricted-syntax -- These symbols are keys of the program's own value.
    for (const symbol of Object.getOwnPropertySymbols(fields)) {
      if (Object.prototype.propertyIsEnumerable.call(fields, symbol)) this.add(fields, SYMBOL_KEY);
    }
  }

  private visitField(key: string | number, value: unknown): void {
    if (this.path.length >= MAX_DEPTH) return;
    this.path.push(key);
    this.visit(value);
    this.path.pop();
  }

  private add(value: unknown, problem: Problem): void {
    this.found.push({ path: [...this.path], value, problem });
  }
}

/** A value with a `toJSON` method keeps its content but loses its type, so its warning has a code of its own. */
function problemOfConverted(value: object): Problem {
  if (types.isUint8Array(value)) return problemOfInstance(value);
  const code = 'SYNOD_VALUE_CONVERTED';
  if (!types.isDate(value)) {
    return { code, text: `is ${kindOf(value)}, and arrives as what its toJSON returns: send value.toJSON() instead` };
  }
  if (Number.isNaN(value.getTime())) return valueChanged('is an invalid Date, and arrives as null: send a valid date');
  return {
    code,
    text: "is a Date, and arrives as a string: send date.toISOString(), or let the payload's schema restore the Date",
  };
}

function problemOfInstance(value: object): Problem {
  return valueChanged(`is ${kindOf(value)}, and ${lossOf(value)}`);
}

function lossOf(value: object): string {
  if (types.isSet(value)) return 'arrives as {}: send an array, such as [...set]';
  if (types.isMap(value)) return 'arrives as {}: send Object.fromEntries(map) or [...map]';
  if (types.isRegExp(value)) return 'arrives as {}: send its source and flags';
  if (typeof (value as Fields)['then'] === 'function') return 'arrives without its value: await it first';
  if (types.isNativeError(value)) return 'arrives without its message and stack: send those as strings';
  if (ArrayBuffer.isView(value) || types.isAnyArrayBuffer(value)) {
    return 'arrives as a plain object: send an array of numbers, or a base64 string';
  }
  return 'arrives without its class, getters and private fields: send a plain object or array';
}

function kindOf(value: object): string {
  const name: unknown = (value.constructor as { readonly name?: unknown } | undefined)?.name;
  if (typeof name !== 'string' || name === '' || name === 'Object') return 'an object with methods or inherited fields';
  return `an instance of ${name}`;
}
