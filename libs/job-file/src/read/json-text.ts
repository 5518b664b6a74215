import { Literal } from '@synod/config';
import { bytesOf, malformed } from './fields.js';
import type { FilePlace } from './file-place.js';

/** Matches a number in JSON syntax. */
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[-+]?\d+)?$/i;
const HEX_OR_OCTAL = /^0(?:x[\da-fA-F]+|o[0-7]+)$/;

/**
 * Converts a payload or body in a job file to bytes. Text and binary values are used as they are. Anything else becomes
 * JSON, with numbers keeping all their digits.
 */
export function bytesOrJson(value: unknown, place: FilePlace): Buffer {
  const isWhole = typeof value === 'string' || value instanceof Uint8Array;
  return bytesOf(isWhole ? value : jsonText(value, place), place);
}

export function jsonText(value: unknown, place: FilePlace): string {
  if (value instanceof Literal) return literalText(value, place);
  if (value instanceof Uint8Array) throw malformed(place, 'has bytes, which JSON can’t hold: write a string');
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((part, index) => jsonText(part, place.at(index, ''))).join()}]`;
  const pairs = Object.entries(value).map(([key, part]) => `${JSON.stringify(key)}:${jsonText(part, place.at(key))}`);
  return `{${pairs.join()}}`;
}

/**
 * Serializes an unquoted number or boolean. Values like `01069` and `+4930123` aren't JSON numbers and were probably
 * meant as text, so they are refused.
 */
function literalText({ text, value }: Literal, place: FilePlace): string {
  if (NUMBER.test(text)) return text;
  if (HEX_OR_OCTAL.test(text)) return BigInt(text).toString();
  const isClear = typeof value === 'boolean' || (Number.isFinite(value) && !/^(?:\+|[-]?0\d)/.test(text));
  if (isClear) return JSON.stringify(value);
  throw malformed(place, `has the number ${text}: put it in quotes if it is meant as a string`);
}
