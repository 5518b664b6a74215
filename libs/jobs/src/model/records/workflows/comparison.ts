/** The comparison operators as a regular expression. Longer operators come first so that they match first. */
export const COMPARISON_SIGNS = '==|!=|>=|<=|=|>|<';

/**
 * True if the comparison operator `sign`, such as `<=`, holds for two values. `order` is the result of comparing them:
 * negative if the left value is smaller, 0 if they are equal, and positive if it is larger.
 */
export function signHolds(sign: string, order: number): boolean {
  if (sign === '!=') return order !== 0;
  return sign.includes(order === 0 ? '=' : order < 0 ? '<' : '>');
}

/** Whether the operator is `<`, `<=`, `>` or `>=`. */
export function isOrdering(sign: string): boolean {
  return sign.startsWith('<') || sign.startsWith('>');
}

/** Parses the value in a comparison, which is a bare word or a quoted string. Returns undefined for any other text. */
export function literalOf(text: string): string | undefined {
  const [, double, single, bare] = /^(?:"([^"]*)"|'([^']*)'|([^\s"'=<>&|]+))$/.exec(text.trim()) ?? [];
  return double ?? single ?? bare;
}
