import { getHeapStatistics } from 'node:v8';
import { formatBytes } from '@synod/base';
import { messageShape } from '@synod/wire';
import type { FieldShape } from '@synod/wire';
import type { Values } from './message-parts.js';

// An empty message takes 2 bytes in a request, and hundreds once it is decoded. So the memory that a large request will
// take is estimated before it is decoded. The bound follows the heap, because the densest valid requests, with 800,000
// steps, take more than a small coordinator has (ADR 0042).

/** The most memory that one request may take once it is decoded. The backlog has no room for a larger submission. */
export const MAX_DECODED_BYTES = getHeapStatistics().heap_size_limit / 4;

/** The longest list of messages that is decoded. Every list has a much lower limit, which is checked after decoding. */
export const MAX_LIST_ITEMS = 100_000;

export const TOO_MANY_ITEMS = `has more than ${MAX_LIST_ITEMS} items, which is too many: send fewer`;

/** Says why a request is refused that would take more than `maxBytes` of memory. */
export function tooLargeToDecode(maxBytes: number): string {
  return (
    `holds so many jobs, steps or other items that reading it would take more than ${formatBytes(maxBytes)} of this ` +
    "coordinator's memory: send it in parts, or give the coordinator a larger heap with " +
    'NODE_OPTIONS=--max-old-space-size=MIB'
  );
}

// These estimates include the copy that validation makes.
const OBJECT_BYTES = 64;
const FIELD_BYTES = 24;
const PLAIN_ITEM_BYTES = 32;
const BOXED_ITEM_BYTES = 96;
/** The scalar types that the protobuf library decodes to objects. */
const BOXED_TYPES: ReadonlySet<string> = new Set(['bytes', 'int64', 'uint64']);

/** The memory of a decoded message without its contents. The decoder fills in every field, even if it wasn't sent. */
export function emptyMessageBytes(message: string): number {
  return OBJECT_BYTES + FIELD_BYTES * messageShape(message).fields.length;
}

/** The memory of one entry of a map, or of one item of a list of scalars. */
export function itemBytes({ isMap, type }: FieldShape): number {
  return isMap || BOXED_TYPES.has(type) ? BOXED_ITEM_BYTES : PLAIN_ITEM_BYTES;
}

/** Estimates the memory that validated JSON takes once it is converted to a message. */
export function decodedBytesOfJson(message: string, json: Values): number {
  let bytes = emptyMessageBytes(message);
  for (const field of messageShape(message).fields) {
    const isSingleScalar = field.kind !== 'message' && !field.repeated && !field.isMap;
    const value = isSingleScalar ? undefined : json[field.name];
    if (value === undefined || value === null) continue;
    if (field.isMap) bytes += Object.keys(value).length * itemBytes(field);
    else if (field.kind !== 'message') bytes += (value as readonly unknown[]).length * itemBytes(field);
    else if (!field.repeated) bytes += decodedBytesOfJson(field.type, value as Values);
    else for (const item of value as readonly Values[]) bytes += decodedBytesOfJson(field.type, item);
  }
  return bytes;
}

const QUOTE = '"'.charCodeAt(0);
const BACKSLASH = '\\'.charCodeAt(0);
const BRACE = '{'.charCodeAt(0);
const BRACKET = '['.charCodeAt(0);

/** Whether parsing JSON text would create objects and arrays that take more than `maxBytes`. */
export function parsesToMoreThan(text: string, maxBytes: number): boolean {
  if (text.length * OBJECT_BYTES <= maxBytes) return false;
  let bytes = 0;
  let isInString = false;
  for (let at = 0; at < text.length && bytes <= maxBytes; at += 1) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) isInString = !isInString;
    else if (code === BACKSLASH) at += 1;
    else if (!isInString && (code === BRACE || code === BRACKET)) bytes += OBJECT_BYTES;
  }
  return bytes > maxBytes;
}

const COMMA = ','.charCodeAt(0);
/** The memory of an object in JSON together with the message that it becomes, on average over a step and its job. */
const CONVERTED_OBJECT_BYTES = 640;

/** Roughly estimates the memory that encoded JSON takes once it is parsed and converted. Strings count like the rest. */
export function roughDecodedBytes(json: Uint8Array): number {
  let bytes = 0;
  for (let at = 0; at < json.length; at += 1) {
    const code = json[at];
    if (code === BRACE) bytes += CONVERTED_OBJECT_BYTES;
    else if (code === COMMA || code === BRACKET) bytes += OBJECT_BYTES;
  }
  return bytes;
}
