import { setImmediate as nextTurn } from 'node:timers/promises';
import { loadWire, messageShape } from '@synod/wire';
import type { FieldShape } from '@synod/wire';
import { JSON_NAME_OF, enumValuesOf } from './enum-names.js';
import { aliasesOf } from './field-aliases.js';

type Values = Readonly<Record<string, unknown>>;

/**
 * Encodes a message as protobuf and decodes it again. This fills in defaults and drops unknown fields, so that the HTTP
 * API behaves exactly like the gRPC API.
 */
function asReceived(message: string, value: object): Values {
  const codec = codecOf(message);
  return codec.deserialize(codec.serialize(value)) as Values;
}

function codecOf(message: string): Codec {
  const codec = (loadWire().messages as unknown as Readonly<Record<string, Codec>>)[message];
  if (codec === undefined) throw new TypeError(`${message} is not a protobuf message`);
  return codec;
}

interface Codec {
  serialize(value: object): Buffer;
  deserialize(bytes: Buffer): object;
}

/** Converts validated JSON to the message that a gRPC handler takes. */
export function wireFromJson(message: string, json: Values): Values {
  return asReceived(message, toWire(message, json));
}

/** How many items of a long list are encoded before yielding to the event loop. */
const SLICE_ITEMS = 100;

/**
 * Converts validated JSON to a serialized message, for a handler that takes bytes. The list in `field` may be long, so
 * it is encoded in batches, yielding to the event loop between them. Protobuf decodes the concatenated batches as one
 * message.
 */
export async function bytesFromJson(message: string, json: Values, field: string): Promise<Buffer> {
  const codec = codecOf(message);
  const { [field]: list, ...rest } = json;
  const items = list as readonly unknown[];
  const parts = [codec.serialize(toWire(message, rest))];
  for (let from = 0; from < items.length; from += SLICE_ITEMS) {
    if (from > 0) await nextTurn();
    parts.push(codec.serialize(toWire(message, { [field]: items.slice(from, from + SLICE_ITEMS) })));
  }
  return Buffer.concat(parts);
}

function toWire(message: string, json: Values): Values {
  const wire: Record<string, unknown> = {};
  for (const field of messageShape(message).fields) {
    const value = Object.hasOwn(json, field.name) ? json[field.name] : undefined;
    if (value === undefined || value === null) continue;
    if (field.repeated) wire[field.name] = (value as readonly unknown[]).map((item) => valueToWire(field, item));
    else if (field.isMap) wire[field.name] = value;
    else wire[field.name] = valueToWire(field, value);
  }
  for (const [name, { field, toBytes }] of Object.entries(aliasesOf(message))) {
    if (Object.hasOwn(json, name)) wire[field] = toBytes(json[name]);
  }
  return wire;
}

function valueToWire({ kind, type }: FieldShape, value: unknown): unknown {
  if (kind === 'message') return toWire(type, value as Values);
  if (kind === 'enum') return enumValuesOf(type)[value as string];
  if (type === 'bytes') return Buffer.from(value as string, 'base64');
  return type === 'uint64' || type === 'int64' ? String(value) : value;
}

/**
 * Converts a gRPC handler's response to JSON. Default values are included. Unset fields and unspecified enums are
 * omitted.
 */
export function jsonFromWire(message: string, response: object): Record<string, unknown> {
  return toJson(message, asReceived(message, response));
}

function toJson(message: string, wire: Values): Record<string, unknown> {
  const json: Record<string, unknown> = {};
  for (const field of messageShape(message).fields) {
    const value = wire[field.name];
    if (value === undefined || value === null) continue;
    if (field.isMap) {
      json[field.name] = value;
      continue;
    }
    const part = field.repeated
      ? (value as readonly unknown[]).map((item) => valueToJson(field, item)).filter((item) => item !== undefined)
      : valueToJson(field, value);
    if (part !== undefined) json[field.name] = part;
  }
  return json;
}

function valueToJson({ kind, type }: FieldShape, value: unknown): unknown {
  if (kind === 'message') return toJson(type, value as Values);
  // An unknown enum value from a newer version has no JSON name, and is omitted.
  if (kind === 'enum') return JSON_NAME_OF.get(value);
  return value instanceof Uint8Array ? Buffer.from(value).toString('base64') : value;
}
