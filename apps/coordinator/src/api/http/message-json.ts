import { invalidArgument } from '@synod/rpc';
import { messageShape } from '@synod/wire';
import type { FieldShape } from '@synod/wire';
import { runInSlices } from '../../kernel/slices.js';
import { convertMessage } from '../large-messages/convert-message.js';
import { decodedBytesOfJson, MAX_DECODED_BYTES, tooLargeToDecode } from '../large-messages/decoded-size.js';
import { encodeMessage } from '../large-messages/encode-message.js';
import { codecOf, isLarge } from '../large-messages/message-parts.js';
import type { Values } from '../large-messages/message-parts.js';
import { JSON_NAME_OF, enumValuesOf } from './enum-names.js';
import { aliasesOf } from './field-aliases.js';

/**
 * Encodes a message as protobuf and decodes it again. This fills in defaults and drops unknown fields, so that the HTTP
 * API behaves exactly like the gRPC API.
 */
function asReceived(message: string, value: object): Values {
  const codec = codecOf(message);
  return codec.deserialize(codec.serialize(value));
}

/** Converts validated JSON to the message that a gRPC handler takes. */
export function wireFromJson(message: string, json: Values): Values {
  return asReceived(message, toWire(message, json));
}

/** Like {@link wireFromJson}, but yields to the event loop while it converts a large message. */
export async function wireFromJsonInSlices(message: string, json: Values): Promise<Values> {
  checkDecodedSize(message, json);
  return isLarge(json) ? runInSlices(convertMessage(message, json, wireFromJson)) : wireFromJson(message, json);
}

/**
 * Converts validated JSON to a serialized message, for a handler that takes bytes. Yields to the event loop while it
 * converts a large message.
 */
export async function bytesFromJsonInSlices(message: string, json: Values): Promise<Buffer> {
  checkDecodedSize(message, json);
  return runInSlices(encodeMessage(message, json, (type, part) => codecOf(type).serialize(toWire(type, part))));
}

function checkDecodedSize(message: string, json: Values): void {
  if (decodedBytesOfJson(message, json) <= MAX_DECODED_BYTES) return;
  throw invalidArgument([{ field: 'request', description: tooLargeToDecode(MAX_DECODED_BYTES) }]);
}

function toWire(message: string, json: Values): Values {
  const wire: Record<string, unknown> = {};
  for (const field of messageShape(message).fields) {
    const value = Object.hasOwn(json, field.name) ? json[field.name] : undefined;
    if (value === undefined || value === null) continue;
    if (field.repeated) wire[field.name] = (value as readonly unknown[]).map((item) => valueToWire(field, item));
    else if (field.isMap) wire[field.name] = mapToWire(field, value as Values);
    else wire[field.name] = valueToWire(field, value);
  }
  for (const [name, { field, toBytes }] of Object.entries(aliasesOf(message))) {
    if (Object.hasOwn(json, name)) wire[field] = toBytes(json[name]);
  }
  return wire;
}

function mapToWire({ name }: FieldShape, map: Values): Values {
  for (const [key, value] of Object.entries(map)) {
    checkUnicode(name, key);
    checkUnicode(name, value);
  }
  return map;
}

/** JSON can spell half of a surrogate pair, which protobuf would replace with another character. */
function checkUnicode(field: string, value: unknown): void {
  if (typeof value !== 'string' || value.isWellFormed()) return;
  const description = 'is not valid Unicode: remove the half of a surrogate pair, or use base64';
  throw invalidArgument([{ field, description }]);
}

function valueToWire({ name, kind, type }: FieldShape, value: unknown): unknown {
  if (type === 'string') checkUnicode(name, value);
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

/** Like {@link jsonFromWire}, but yields to the event loop while it converts a large message. */
export function jsonFromWireInSlices(message: string, response: object): Promise<Values> {
  return runInSlices(convertMessage(message, response as Values, jsonFromWire));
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
