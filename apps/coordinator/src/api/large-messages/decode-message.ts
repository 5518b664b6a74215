import { invalidArgument } from '@synod/rpc';
import { messageFields, messageIn, nestedFieldHeader } from '@synod/wire';
import type { FieldShape } from '@synod/wire';
import type { SlicedWork } from '../../kernel/slices.js';
import { codecOf, nestedFieldsOf } from './message-parts.js';
import type { Values } from './message-parts.js';

/** The largest message that is decoded in one piece, which takes a few milliseconds. */
const MAX_SMALL_BYTES = 32_768;
/** About how many bytes an ordinary job or step takes. */
const BYTES_PER_UNIT = 128;
/**
 * Messages that are nested deeper than this are decoded in one piece. The steps of a workflow are never that deep, and
 * the protobuf library refuses a message that is nested too deeply.
 */
const MAX_SLICED_DEPTH = 6;
/** About how many fields can be sorted in the time that it takes to decode a job or a step. */
const FIELDS_PER_UNIT = 16;

function decodeAtOnce(message: string, bytes: Uint8Array): Values {
  const codec = codecOf(message);
  try {
    return codec.deserialize(bytes);
  } catch (error) {
    const description = `is not a valid ${message} in protobuf (${(error as Error).message}): check the client`;
    throw invalidArgument([{ field: 'request', description }]);
  }
}

/**
 * Decodes a request. The messages inside a large message are decoded one at a time. Throws INVALID_ARGUMENT if the
 * bytes are malformed.
 */
export function* decodeMessage(message: string, bytes: Uint8Array, depth = 0): SlicedWork<Values> {
  if (bytes.length <= MAX_SMALL_BYTES || depth > MAX_SLICED_DEPTH) {
    const decoded = decodeAtOnce(message, bytes);
    yield Math.max(1, bytes.length / BYTES_PER_UNIT);
    return decoded;
  }
  const { outer, nested } = yield* split(message, bytes);
  const decoded = { ...decodeAtOnce(message, outer) };
  for (const [{ name, type, repeated }, parts] of nested) {
    if (repeated) decoded[name] = yield* decodeList(type, parts, depth + 1);
    // If a field that is no list occurs several times, the last occurrence counts.
    else if (decoded[name]) decoded[name] = yield* decodeMessage(type, parts.at(-1) as Uint8Array, depth + 1);
  }
  return decoded;
}

function* decodeList(type: string, parts: readonly Uint8Array[], depth: number): SlicedWork<Values[]> {
  const items: Values[] = [];
  for (const part of parts) items.push(yield* decodeMessage(type, part, depth));
  return items;
}

/**
 * Takes the nested messages out of an encoded message. In `outer`, the lists of messages are empty. Each other nested
 * message is replaced by an empty message, so that the decoder still notes which field of a `oneof` is set.
 */
function* split(message: string, bytes: Uint8Array) {
  const nestedFields = nestedFieldsOf(message);
  // A placeholder is never longer than the field that it replaces.
  const outer = Buffer.allocUnsafe(bytes.length);
  let outerLength = 0;
  const keep = (encoded: Uint8Array): void => {
    outer.set(encoded, outerLength);
    outerLength += encoded.length;
  };
  const nested = new Map<FieldShape, Uint8Array[]>();
  for (const encoded of messageFields(bytes)) {
    yield 1 / FIELDS_PER_UNIT;
    const field = nestedFields.find(({ number }) => messageIn(encoded, number) !== undefined);
    if (field === undefined) {
      keep(encoded);
      continue;
    }
    if (!field.repeated) keep(nestedFieldHeader(field.number, 0));
    if (!nested.has(field)) nested.set(field, []);
    nested.get(field)?.push(messageIn(encoded, field.number) as Uint8Array);
  }
  return { outer: Buffer.from(outer.subarray(0, outerLength)), nested };
}
