import type { PlacementOptions } from '@synod/client';
import { checkedValue, Literal, nearestName, option, suggestionText, type OptionDefinition } from '@synod/config';
import { CronError } from '@synod/cron';
import { messageShape, TIMEOUT_MAX_MS, type FieldShape } from '@synod/wire';
import { JobFileError, readAt } from '../job-file-error.js';
import { plainName } from '../plain-name.js';
import { problemAt, type Place } from '../problems.js';
import { InvalidValue } from '../values/invalid-value.js';
import { plainBoolean, plainNumber, plainTime } from '../values/spellings.js';
import { anyDelay, parseTime } from '../values/times.js';
import type { FilePlace } from './file-place.js';

/** A YAML mapping in a job file. */
export type Fields = Readonly<Record<string, unknown>>;

const yesOrNo = option.boolean({ summary: '' });
const anyDuration = option.durationMs({ summary: '', minMs: 0, maxMs: TIMEOUT_MAX_MS });

export function malformed(place: Place, what: string): JobFileError {
  return new JobFileError('fileMalformed', problemAt(place, `${String(place)} ${what}; see: synod submit --help-all`));
}

export function isFields(value: unknown): value is Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return !(value instanceof Literal || value instanceof Uint8Array);
}

/** Whether a key begins with `x-`. Such keys are a place for YAML's anchors, and the reader passes over them. */
export function isExtensionKey(key: string): boolean {
  return key.startsWith('x-');
}

/** Returns the keys of a document, a job or a definition without those that begin with `x-`. */
export function withoutExtensions(fields: Fields): Fields {
  if (!Object.keys(fields).some(isExtensionKey)) return fields;
  return Object.fromEntries(Object.entries(fields).filter(([key]) => !isExtensionKey(key)));
}

/** Refuses a key that isn't `known`. The message suggests only `offered` keys, because the others fail a later check. */
export function refuseUnknown(fields: Fields, known: readonly string[], place: FilePlace, offered = known): void {
  const unknown = Object.keys(fields).find((key) => !known.includes(key));
  if (unknown === undefined) return;
  const advice = suggestionText(nearestName(unknown, offered)) || `; known are ${[...new Set(offered)].join(', ')}`;
  throw malformed(place.at(unknown, ''), `has the key ${unknown}${advice}`);
}

/** Formats a value for an error message. A list or mapping is only named, because it holds the parser's own objects. */
function shown(value: unknown): string {
  if (value instanceof Literal) return value.text;
  if (value instanceof Uint8Array) return 'bytes';
  if (Array.isArray(value)) return 'a list';
  return isFields(value) ? 'a mapping' : JSON.stringify(value);
}

/** Reads a scalar as the text that was typed, whether or not it was quoted. */
export function scalar(value: unknown, place: FilePlace): string {
  if (typeof value === 'string') return value;
  if (value instanceof Literal) return value.text;
  throw malformed(
    place,
    value === null ? 'is empty: write "" for an empty string' : 'needs a string, not a list or mapping',
  );
}

/** Reads a text or a `!!binary` value as bytes. */
export function bytesOf(value: unknown, place: FilePlace): Buffer {
  return Buffer.from(value instanceof Uint8Array ? value : scalar(value, place));
}

export function textMap(value: unknown, place: FilePlace): Record<string, string> {
  if (!isFields(value)) throw malformed(place, 'needs a mapping of strings');
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, scalar(part, place.at(key))]));
}

export function flag(value: unknown, place: FilePlace): boolean {
  const text = plainBoolean(scalar(value, place));
  return readAt(place, () => checkedValue(yesOrNo, yesOrNo.decode(text), text, place));
}

/** Requires that exactly one of the given keys is present. */
export function needsOne(fields: Fields, keys: readonly string[], place: FilePlace): void {
  const given = keys.filter((key) => fields[key] !== undefined);
  if (given.length > 1) throw malformed(place, `has ${listed(given)}, which exclude each other`);
  if (given.length === 0) throw malformed(place, `needs one of the keys ${listed(keys)}`);
}

function listed(names: readonly string[]): string {
  return names.join(', ').replace(/, ([^,]*)$/, ' and $1');
}

/** Reads a timeout, in milliseconds. @throws JobFileError */
export function duration(value: unknown, place: FilePlace): number {
  return checkedDuration(anyDuration, value, place);
}

/** Reads a delay, in milliseconds. @throws JobFileError */
export function span(value: unknown, place: FilePlace): number {
  return checkedDuration(anyDelay, value, place);
}

function checkedDuration(definition: OptionDefinition<number | undefined>, value: unknown, place: FilePlace): number {
  const text = scalar(value, place);
  return readAt(place, () => checkedValue(definition, text, text, place)) ?? 0;
}

/** Reads a time. One without an offset is read in the time zone that `zoneOf` returns, and refused without that. */
export function time(value: unknown, place: FilePlace, zoneOf?: () => string): number {
  return parsed(value, place, (text) => parseTime(plainTime(text), zoneOf));
}

export function integer(value: unknown, place: FilePlace): number {
  const isText = typeof value === 'string' && value.trim() !== '';
  const number = isText ? Number(plainNumber(value)) : isNumber(value) ? value.value : NaN;
  if (typeof number === 'number' && Number.isSafeInteger(number)) return number;
  throw malformed(place, `needs a whole number, not ${shown(value)}`);
}

export function wholeNumber(value: unknown, place: FilePlace): number {
  const number = integer(value, place);
  if (number < 0) throw malformed(place, `needs a whole number from 0 on, not ${shown(value)}`);
  return number;
}

/**
 * Parses a job-file value with `parse`, the parser of the equivalent command-line flag. An invalid value is reported
 * with its location in the file.
 */
export function parsed<Value>(value: unknown, place: FilePlace, parse: (text: string) => Value): Value {
  try {
    return parse(isNumber(value) ? String(value.value) : scalar(value, place));
  } catch (error) {
    if (error instanceof InvalidValue) throw malformed(place, `must be ${error.message}, not ${shown(value)}`);
    if (error instanceof CronError)
      throw malformed(place, `needs a valid timeZone. ${error.message.replace(/\.$/, '')}`);
    throw error;
  }
}

export function isNumber(value: unknown): value is Literal {
  return value instanceof Literal && typeof value.value === 'number';
}

/** Converts the YAML value of one key to the value of a field. */
export type Reader = (value: unknown, place: FilePlace) => unknown;

interface KeyedField {
  readonly key: string;
  readonly field: FieldShape;
}

const keyed = new Map<string, readonly KeyedField[]>();

/**
 * Returns a message's fields with their job-file keys. The result is cached, because a file may have thousands of jobs.
 */
export function keyedFields(message: string): readonly KeyedField[] {
  let known = keyed.get(message);
  if (known === undefined) {
    // Only the libraries set `limitKeyInherited`.
    const fields = messageShape(message).fields.filter(({ name }) => name !== 'limitKeyInherited');
    known = fields.map((field) => ({ key: plainName(field.name), field }));
    keyed.set(message, known);
  }
  return known;
}

/**
 * Returns the YAML keys that a job file may use for the fields of a protobuf message. Each field has two accepted keys:
 * its job-file name, such as `delay`, and its API name, such as `delayMs`.
 */
export function keysOf(message: string): readonly string[] {
  return keyedFields(message).flatMap(({ key, field }) => [key, field.name]);
}

/**
 * Converts a YAML mapping from a job file to the protobuf message named `message`. Each value is parsed according to
 * the type of its field. `own` supplies custom parsers for fields that have a special syntax in job files. Enum values
 * are not validated here, but later by the client library.
 */
export function messageOf<Message>(
  message: string,
  fields: Fields,
  place: FilePlace,
  own: Readonly<Record<string, Reader>> = {},
): Message {
  const read: Record<string, unknown> = {};
  for (const { key, field } of keyedFields(message)) {
    if (fields[key] !== undefined) read[field.name] = (own[field.name] ?? readerOf(field))(fields[key], place.at(key));
    else if (fields[field.name] !== undefined) {
      const readMs = field.type === 'int64' ? unixMs : wholeNumber;
      read[field.name] = readMs(fields[field.name], place.at(field.name));
    }
  }
  return read as Message;
}

export function placementOptions(value: unknown, place: FilePlace): PlacementOptions {
  if (!isFields(value)) throw malformed(place, 'is not a mapping');
  refuseUnknown(value, keysOf('PlacementOptions'), place);
  return messageOf('PlacementOptions', value, place);
}

/**
 * Reads a Unix time in milliseconds. A ten-digit value would fall in 1970 and was surely meant as seconds, so it is
 * refused.
 */
function unixMs(value: unknown, place: FilePlace): number {
  const timeMs = wholeNumber(value, place);
  if (/^\d{10}$/.test(String(timeMs))) throw malformed(place, `is in milliseconds: write ${timeMs}000`);
  return timeMs;
}

function readerOf({ name, type, repeated, isMap }: FieldShape): Reader {
  if (isMap) return textMap;
  if (type === 'bool') return flag;
  const item = name.endsWith('Ms') ? TIMES[type] : NUMBERS[type];
  return repeated ? (items, place) => listOf(items, place, item ?? scalar) : (item ?? scalar);
}

const TIMES: Readonly<Record<string, Reader>> = { uint32: duration, uint64: span, int64: time };
const NUMBERS: Readonly<Record<string, Reader>> = { uint32: wholeNumber, int32: integer, sint32: integer };

function listOf(items: unknown, place: FilePlace, read: Reader): unknown[] {
  if (!Array.isArray(items)) throw malformed(place, 'needs a list');
  return items.map((item, index) => read(item, place.at(index, '')));
}
