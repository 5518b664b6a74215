const VARINT = 0;
const FIXED_64 = 1;
const LENGTH_DELIMITED = 2;
const FIXED_32 = 5;

/**
 * Splits an encoded message into its fields, with one entry for each item of a repeated field. Each entry is itself a
 * valid message of the same type, so a large message can be decoded incrementally. Malformed input is returned whole,
 * for the decoder to reject. The entries are created one at a time, because there may be millions.
 */
export function* messageFields(message: Uint8Array): Generator<Uint8Array, void> {
  let end = 0;
  while (end < message.length) end = endOfField(message, end);
  if (end > message.length) {
    yield message;
    return;
  }
  for (let from = 0; from < message.length; from = end) {
    end = endOfField(message, from);
    yield message.subarray(from, end);
  }
}

/** Returns the nested message in an encoded field, or undefined if the field is malformed or has another number. */
export function messageIn(field: Uint8Array, number: number): Uint8Array | undefined {
  const tag = varint(field, 0);
  const isIt = tag.value === 8 * number + LENGTH_DELIMITED && endOfField(field, 0) === field.length;
  return isIt ? field.subarray(varint(field, tag.end).end) : undefined;
}

/** Encodes what comes before a nested message of `length` bytes, to make it the field `number` of another message. */
export function nestedFieldHeader(number: number, length: number): Uint8Array {
  return Uint8Array.from([...varintBytes(8 * number + LENGTH_DELIMITED), ...varintBytes(length)]);
}

function varintBytes(value: number): number[] {
  return value < 0x80 ? [value] : [0x80 + (value % 0x80), ...varintBytes(Math.floor(value / 0x80))];
}

/** The offset just past the field that starts at `from`, or Infinity if the bytes there are not a valid field. */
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

/** Decodes a varint. The value is exact up to 2^53, which covers every length and tag. */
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
