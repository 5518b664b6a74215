import { Literal } from '@synod/config';
import { bytesOf, malformed } from './fields.js';
import type { FilePlace } from './file-place.js';

/** A number as JSON writes it. */
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[-+]?\d+)?$/i;

/** What a file gives to a program: text and bytes as they are, anything else as JSON, whose numbers keep all of their digits. */
export function bytesOrJson(value: unknown, place: FilePlace): Buffer {
  const isWhole = typeof value === 'string' || value instanceof Uint8Array;
  return bytesOf(isWhole ? value : jsonText(value, place), place);
}

export function jsonText(value: unknown, place: FilePlace): string {
  if (value instanceof Literal) return literalText(value, place);
  if (value instanceof Uint8Array) throw malformed(place, 'has bytes, which JSON can’t hold: write a text');
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((part, index) => jsonText(part, place.at(index, ''))).join()}]`;
  const pairs = Object.entries(value).map(([key, part]) => `${JSON.stringify(key)}:${jsonText(part, place.at(key))}`);
  return `{${pairs.join()}}`;
}

/** `01069` and `+4930123` are no numbers of JSON, and hardly meant as such. */
function literalText({ text, value }: Literal, place: FilePlace): string {
  if (NUMBER.test(text)) return text;
  const isClear = typeof value === 'boolean' || (Number.isFinite(value) && !/^(?:\+|[-]?0\d)/.test(text));
  if (isClear) return JSON.stringify(value);
  throw malformed(place, `has the number ${text}: put it in quotes if it is a text`);
}
