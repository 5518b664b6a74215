// The protobuf library converts whatever it gets for a text, bytes or map field: an object becomes `[object Object]`,
// and a Map becomes empty. Refusing such values would break programs that run today, so these functions warn of them.
// They also copy the values, because a request may be encoded later, or again for a retry.
import { types } from 'node:util';
import { valueChanged, warnOfField, type Problem } from '../values/field-warnings.js';
import { isObject, isUnset } from '../values/plain.js';
import { unlessThrown } from '../values/text-of.js';

const BASE64 = /^[\w+/-]*={0,2}$/;

const UNSET_TEXT = valueChanged('is undefined or null, and is sent as that word: give a string, or leave it out');
const NOT_TEXT = valueChanged('is an object, and is sent as "[object …]": give a string');
const NOT_BYTES = valueChanged(
  'takes bytes, and other values arrive changed: give Buffer.from(text), or use `json` for the payload of a handler',
);
const NOT_A_RECORD = valueChanged(
  'takes a plain object, and the entries of a Map or a similar collection are not sent: give Object.fromEntries(map)',
);

export function givenText(value: unknown, path: string, name: string): unknown {
  if (isUnset(value)) warn(path + name, UNSET_TEXT);
  if (!isObject(value)) return value;
  // An object with a text of its own, such as a URL, is sent as that text.
  const text = unlessThrown(() => String(value as unknown));
  if (text?.startsWith('[object ')) warn(path + name, NOT_TEXT);
  return text ?? value;
}

export function givenBytes(value: unknown, path: string, name: string): unknown {
  if (types.isUint8Array(value)) return Buffer.from(value);
  // A string stands for bytes in base64, as in the HTTP API.
  const isBase64 = typeof value === 'string' && value.length % 4 === 0 && BASE64.test(value);
  if (!isBase64) warn(path + name, NOT_BYTES);
  return value;
}

/** Returns the entries of a map field. */
export function givenEntries(map: object, field: string): [string, unknown][] {
  if (Symbol.iterator in map && !Array.isArray(map)) warn(field, NOT_A_RECORD);
  return Object.entries(map);
}

function warn(field: string, problem: Problem): void {
  warnOfField({ name: field.replaceAll(/\[\d+\]/g, '[]'), owner: 'the request' }, [], problem);
}
