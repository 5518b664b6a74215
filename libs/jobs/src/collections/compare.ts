/**
 * Compares strings by UTF-16 code units. Unlike a locale's order, this order is total and the same on every machine.
 */
export function compareText(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
