/** Compares decimal strings without sign or leading zeros, such as fencing tokens. Usable as a sort comparator. */
export function compareDecimals(left: string, right: string): number {
  if (left.length !== right.length) return left.length - right.length;
  return left < right ? -1 : left > right ? 1 : 0;
}
