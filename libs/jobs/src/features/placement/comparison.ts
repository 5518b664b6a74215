/** The comparison operators as a regular expression. Longer operators come first so that they match first. */
export const COMPARISON_SIGNS = '==|!=|>=|<=|=|>|<';

/**
 * Whether the operator holds for two values. `order` is negative if the left value is less, 0 if equal, else positive.
 */
export function signHolds(sign: string, order: number): boolean {
  if (sign === '!=') return order !== 0;
  return sign.includes(order === 0 ? '=' : order < 0 ? '<' : '>');
}

/** Whether the operator is `<`, `<=`, `>` or `>=`. */
export function isOrdering(sign: string): boolean {
  return sign.startsWith('<') || sign.startsWith('>');
}

/** Parses a bare word or a quoted string. Returns undefined for anything else, such as a second comparison. */
export function literalOf(text: string): string | undefined {
  const [, double, single, bare] = /^(?:"([^"]*)"|'([^']*)'|([^\s"'=<>&|]+))$/.exec(text.trim()) ?? [];
  return double ?? single ?? bare;
}
