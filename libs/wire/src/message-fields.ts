const VARINT = 0;
const FIXED_64 = 1;
const LENGTH_DELIMITED = 2;
const FIXED_32 = 5;

/**
 * The fields of an encoded message, each of which is an encoded message of the same type by itself: of a repeated field, one item. So a large
 * one can be decoded bit by bit. Bytes that are no message come back whole, for the decoder to refuse.
 */
export function messageFields(message: Uint8Array): readonly Uint8Array[] {
  const fields: Uint8Array[] = [];
  for (let from = 0; from < message.length;) {
    const end = endOfField(message, from);
    if (end > message.length) return [message];
    fields.push(message.subarray(from, end));
    from = end;
  }
  return fields;
}

/** The message inside one of these fields; undefined unless it is whole and has this number. */
export function messageIn(field: Uint8Array, number: number): Uint8Array | undefined {
  const tag = varint(field, 0);
  const isIt = tag.value === 8 * number + LENGTH_DELIMITED && endOfField(field, 0) === field.length;
  return isIt ? field.subarray(varint(field, tag.end).end) : undefined;
}

/** Infinity for what is no field. */
function endOfField(bytes: Uint8Array, from: number): number {
  const tag = varint(bytes, from);
  switch (tag.value & 7) {
    case VARINT:
      return varint(bytes, tag.end).end;
    case FIXED_64:
      return tag.end + 8;
    case FIXED_32:
      return tag.end + 4;
    case LENGTH_DELIMITED: {
      const length = varint(bytes, tag.end);
      return length.end + length.value;
    }
    default:
      return Infinity;
  }
}

/** Exact up to 2^53, and no length or tag is larger. */
function varint(bytes: Uint8Array, from: number): { readonly value: number; readonly end: number } {
  let value = 0;
  let unit = 1;
  for (let at = from; at < bytes.length; at += 1) {
    const byte = bytes[at] as number;
    value += (byte & 0x7f) * unit;
    if (byte < 0x80) return { value, end: at + 1 };
    unit *= 128;
  }
  return { value: 0, end: Infinity };
}
