/** Compares decimal strings without sign or leading zeros, such as fencing tokens. Usable as a sort comparator. */
export function compareDecimals(left: string, right: string): number {
  if (left.length !== right.length) return left.length - right.length;
  return left < right ? -1 : left > right ? 1 : 0;
}

/** Prepares a 64-bit integer for a message. Protobuf encodes a number faster than text, which it has to parse. */
export function decimalToWire(decimal: string): number | string {
  const number = Number(decimal);
  return Number.isSafeInteger(number) ? number : decimal;
}
