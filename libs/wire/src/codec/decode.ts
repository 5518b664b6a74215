import { KEY_TAG, MAX_DEPTH, UnusualMessage } from './layout.js';
import type { FieldLayout, MessageLayout, Values } from './layout.js';
import { Reader } from './reader.js';

/**
 * Decodes a message to the same object as the loader's codec. Throws `UnusualMessage` if the bytes are malformed, have
 * an unknown field, or are not encoded in the way that Synod encodes them.
 */
export function decode(layout: MessageLayout, bytes: Uint8Array): Values {
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return readFields(new Reader(buffer), layout, buffer.length, 0);
}

function readFields(reader: Reader, layout: MessageLayout, end: number, depth: number): Values {
  if (depth > MAX_DEPTH) throw new UnusualMessage();
  const message = layout.createEmpty();
  while (reader.offset < end) {
    const field = layout.fieldsByTag[reader.uint32()];
    if (field === undefined) throw new UnusualMessage();
    switch (field.form) {
      case 'single':
        message[field.name] = readValue(reader, field, depth);
        if (field.oneof === undefined) break;
        if (message[field.oneof] !== undefined) throw new UnusualMessage();
        message[field.oneof] = field.name;
        break;
      case 'list':
        (message[field.name] as unknown[]).push(readValue(reader, field, depth));
        break;
      case 'packed':
        readPacked(reader, field, message[field.name] as unknown[]);
        break;
      case 'map':
        readEntry(reader, field, message[field.name] as Values, depth);
        break;
    }
  }
  if (reader.offset > end) throw new UnusualMessage();
  return message;
}

function readPacked(reader: Reader, field: FieldLayout, items: unknown[]): void {
  const end = reader.endOfContent();
  while (reader.offset < end) items.push(readValue(reader, field, 0));
  if (reader.offset > end) throw new UnusualMessage();
}

function readEntry(reader: Reader, field: FieldLayout, map: Values, depth: number): void {
  const end = reader.endOfContent();
  if (reader.uint32() !== KEY_TAG) throw new UnusualMessage();
  const key = reader.string();
  // An assignment to `__proto__` would change the map's prototype.
  if (key === '__proto__' || reader.uint32() !== field.valueTag) throw new UnusualMessage();
  map[key] = readValue(reader, field, depth);
  if (reader.offset !== end) throw new UnusualMessage();
}

function readValue(reader: Reader, field: FieldLayout, depth: number): unknown {
  switch (field.type) {
    case 'string':
      return reader.string();
    case 'message':
      return readFields(reader, field.message as MessageLayout, reader.endOfContent(), depth + 1);
    case 'uint64':
      return String(reader.varint());
    case 'int64': {
      const value = reader.varint();
      return String(typeof value === 'bigint' ? BigInt.asIntN(64, value) : value);
    }
    case 'uint32':
      return reader.uint32();
    case 'int32':
      return reader.int32();
    case 'sint32': {
      const zigzag = reader.uint32();
      return (zigzag >>> 1) ^ -(zigzag & 1);
    }
    case 'bool':
      return reader.uint32() !== 0;
    case 'double':
      return reader.double();
    case 'enum': {
      const number = reader.uint32() | 0;
      return field.enumNames?.get(number) ?? number;
    }
    case 'bytes':
      return reader.bytes();
    case undefined:
      throw new UnusualMessage();
  }
}
