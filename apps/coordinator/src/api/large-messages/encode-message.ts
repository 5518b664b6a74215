import { nestedFieldHeader } from '@synod/wire';
import type { SlicedWork } from '../../kernel/slices.js';
import { codecOf, isLarge, nestedFieldsOf, unitsOf } from './message-parts.js';
import type { Values } from './message-parts.js';

/** Encodes a message as protobuf in one piece. */
type Serialize = (message: string, value: Values) => Buffer;

const serializeWire: Serialize = (message, value) => codecOf(message).serialize(value);

/**
 * Encodes a message as protobuf. The messages inside a large message are encoded one at a time and appended to its
 * other fields, because protobuf allows fields in any order.
 */
export function* encodeMessage(message: string, value: Values, serialize = serializeWire): SlicedWork<Buffer> {
  if (!isLarge(value)) {
    const bytes = serialize(message, value);
    yield unitsOf(value);
    return bytes;
  }
  const outer = { ...value };
  const nested: Uint8Array[] = [];
  for (const { name, number, type, repeated } of nestedFieldsOf(message)) {
    const given = value[name];
    if (given === undefined || given === null) continue;
    outer[name] = undefined;
    for (const item of (repeated ? given : [given]) as readonly Values[]) {
      const bytes = yield* encodeMessage(type, item, serialize);
      nested.push(nestedFieldHeader(number, bytes.length), bytes);
    }
  }
  return Buffer.concat([serialize(message, outer), ...nested]);
}
