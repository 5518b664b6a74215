import { KEY_TAG, MAX_DEPTH, UnusualMessage } from './layout.js';
import type { FieldLayout, MessageLayout, Values } from './layout.js';
import { BackwardWriter } from './writer.js';

/** Encodes a message to the same bytes as the loader's codec. Throws `UnusualMessage` if a value has the wrong type. */
export function encode(layout: MessageLayout, message: unknown): Buffer {
  const writer = new BackwardWriter();
  writeFields(writer, layout, message, 0);
  return writer.finish();
}

function writeFields(writer: BackwardWriter, { fields }: MessageLayout, message: unknown, depth: number): void {
  const isObject = typeof message === 'object' && message !== null && !Array.isArray(message);
  if (!isObject || depth > MAX_DEPTH) throw new UnusualMessage();
  for (let index = fields.length - 1; index >= 0; index -= 1) {
    const field = fields[index] as FieldLayout;
    const content = (message as Values)[field.name];
    if (content === undefined || content === null) continue;
    if (field.form === 'single') {
      writeValue(writer, field, content, depth);
      writer.varint(field.tag);
    } else if (field.form === 'map') {
      writeMap(writer, field, content, depth);
    } else {
      writeList(writer, field, content, depth);
    }
  }
}

function writeList(writer: BackwardWriter, field: FieldLayout, items: unknown, depth: number): void {
  if (!Array.isArray(items)) throw new UnusualMessage();
  const lengthBefore = writer.length;
  for (let index = items.length - 1; index >= 0; index -= 1) {
    writeValue(writer, field, items[index], depth);
    if (field.form === 'list') writer.varint(field.tag);
  }
  if (field.form === 'packed' && items.length > 0) {
    writer.varint(writer.length - lengthBefore);
    writer.varint(field.tag);
  }
}

function writeMap(writer: BackwardWriter, field: FieldLayout, map: unknown, depth: number): void {
  if (typeof map !== 'object') throw new UnusualMessage();
  for (const key of Object.keys(map as Values).reverse()) {
    const lengthBefore = writer.length;
    writeValue(writer, field, (map as Values)[key], depth);
    writer.varint(field.valueTag);
    writer.string(key);
    writer.varint(KEY_TAG);
    writer.varint(writer.length - lengthBefore);
    writer.varint(field.tag);
  }
}

function writeValue(writer: BackwardWriter, field: FieldLayout, value: unknown, depth: number): void {
  switch (field.type) {
    case 'string':
      return writer.string(String(value));
    case 'message': {
      const lengthBefore = writer.length;
      writeFields(writer, field.message as MessageLayout, value, depth + 1);
      return writer.varint(writer.length - lengthBefore);
    }
    case 'uint64':
    case 'int64':
      return writeInteger(writer, value, field.type === 'int64');
    case 'uint32':
      return writer.varint((value as number) >>> 0);
    case 'int32':
      return writeInteger(writer, (value as number) | 0, true);
    case 'sint32':
      return writer.varint((((value as number) << 1) ^ ((value as number) >> 31)) >>> 0);
    case 'bool':
      return writer.varint(value ? 1 : 0);
    case 'double':
      return writer.double(Number(value));
    case 'enum': {
      const number = field.enumNumbers?.get(value);
      if (number === undefined) throw new UnusualMessage();
      return writer.varint(number);
    }
    case 'bytes':
      if (!ArrayBuffer.isView(value) || (value as Uint8Array).BYTES_PER_ELEMENT !== 1) throw new UnusualMessage();
      return writer.bytes(value as Uint8Array);
    case undefined:
      throw new UnusualMessage();
  }
}

/** Every decimal number with this many digits is a safe integer. */
const MAX_SAFE_DIGITS = 15;

/** Writes an integer that is given as a number or as decimal text. A fraction is dropped. */
function writeInteger(writer: BackwardWriter, value: unknown, isSigned: boolean): void {
  if (typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER) {
    if (value >= 0) return writer.varint(Math.trunc(value));
    if (isSigned) return writer.bigVarint(BigInt(Math.trunc(value)));
  } else if (typeof value === 'string' && /^-?\d{1,20}$/.test(value)) {
    const isSmall = value.length <= MAX_SAFE_DIGITS && !value.startsWith('-');
    return isSmall ? writer.varint(Number(value)) : writer.bigVarint(BigInt(value));
  }
  throw new UnusualMessage();
}
