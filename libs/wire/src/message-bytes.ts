import { messageShape } from './schema.js';
import type { FieldShape } from './schema.js';

/** The most bytes that a number takes. */
const NUMBER_BYTES = 10;
/** The tag of a map entry's key or value. */
const ENTRY_TAG_BYTES = 1;

interface MeasuredField extends FieldShape {
  readonly tagBytes: number;
}

const fieldsByMessage = new Map<string, ReadonlyMap<string, MeasuredField>>();

/**
 * Returns a close upper bound for the size of a message as protobuf, without encoding it. `value` is a message of the
 * type `message`, either received or to be sent.
 */
export function messageBytes(message: string, value: object): number {
  const fields = fieldsOf(message);
  let bytes = 0;
  for (const name in value) {
    const content = (value as Readonly<Record<string, unknown>>)[name];
    if (content === undefined || content === null) continue;
    const field = fields.get(name);
    if (field === undefined) continue;
    bytes += field.isMap || field.repeated ? itemsBytes(field, content) : field.tagBytes + valueBytes(field, content);
  }
  return bytes;
}

function itemsBytes(field: MeasuredField, content: unknown): number {
  const { tagBytes } = field;
  let bytes = 0;
  if (field.isMap) {
    for (const [key, value] of Object.entries(content as object)) {
      bytes += tagBytes + withLength(2 * ENTRY_TAG_BYTES + textBytes(key) + valueBytes(field, value));
    }
    return bytes;
  }
  for (const item of content as readonly unknown[]) bytes += tagBytes + valueBytes(field, item);
  // A list of numbers may be packed, and then has one length instead of a tag for each number.
  return bytes === 0 ? 0 : withLength(bytes);
}

function valueBytes({ kind, type }: FieldShape, value: unknown): number {
  if (kind === 'message') return withLength(messageBytes(type, value as object));
  if (kind === 'enum' || type === 'bool') return 1;
  if (type === 'string') return textBytes(String(value));
  if (type === 'bytes') return withLength((value as Uint8Array | string).length);
  const number = Number(value);
  return (type.startsWith('int') || type.startsWith('uint')) && number >= 0 ? varintBytes(number) : NUMBER_BYTES;
}

function textBytes(text: string): number {
  return withLength(Buffer.byteLength(text));
}

function withLength(bytes: number): number {
  return (bytes < 128 ? 1 : varintBytes(bytes)) + bytes;
}

function varintBytes(number: number): number {
  let bytes = 1;
  for (let rest = number; rest >= 128; rest /= 128) bytes += 1;
  return bytes;
}

function fieldsOf(message: string): ReadonlyMap<string, MeasuredField> {
  let fields = fieldsByMessage.get(message);
  if (fields === undefined) {
    const measured = messageShape(message).fields.map((field) => ({
      ...field,
      tagBytes: varintBytes(8 * field.number),
    }));
    fields = new Map(measured.map((field) => [field.name, field]));
    fieldsByMessage.set(message, fields);
  }
  return fields;
}
