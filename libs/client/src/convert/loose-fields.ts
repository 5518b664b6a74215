// The protobuf library converts whatever it gets for a text, bytes or map field: an object becomes `[object Object]`,
// and a Map becomes empty. These functions refuse such values. They also copy the values, because a request may be
// encoded later, or again for a retry.
import { types } from 'node:util';
import { settingsOf } from '../arguments/settings.js';
import { invalid } from '../errors.js';
import { isObject } from '../values/plain.js';
import { refusedValue, unlessThrown } from '../values/text-of.js';

/**
 * Converts a value that is not a string to the text that it stands for, as for a number or a URL.
 * @throws SynodClientError `invalidArgument`
 */
export function givenText(value: unknown, field: string): string {
  if (typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  if (typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER) return String(value);
  const text = isObject(value) && !Array.isArray(value) ? unlessThrown(() => String(value as unknown)) : undefined;
  if (text !== undefined && !text.startsWith('[object ')) return text;
  // The content of an object may be secret.
  const given = isObject(value) ? 'an object or a list' : refusedValue(value);
  throw invalid(field, `must be a string, not ${given}`);
}

/** @throws SynodClientError `invalidArgument` */
export function givenBytes(value: unknown, path: string, name: string): Uint8Array {
  if (types.isUint8Array(value)) return Buffer.from(value);
  throw invalid(path + name, 'takes bytes: give Buffer.from(text), or use `json` for the payload of a handler');
}

/** Returns the entries of a map field. @throws SynodClientError `invalidArgument` */
export function givenEntries(map: unknown, field: string): [string, unknown][] {
  if (isObject(map) && !(Symbol.iterator in map)) return Object.entries(settingsOf(map, field));
  throw invalid(field, 'must be a plain object: for a Map or a list of pairs, give Object.fromEntries(entries)');
}
