/** Longer ones first, for a regular expression. */
export const COMPARISON_SIGNS = '==|!=|>=|<=|=|>|<';

/** Whether a sign holds between two values, of which `order` is below 0 when the left one is less. */
export function signHolds(sign: string, order: number): boolean {
  if (sign === '!=') return order !== 0;
  return sign.includes(order === 0 ? '=' : order < 0 ? '<' : '>');
}

/** Whether it asks for more than equality. */
export function isOrdering(sign: string): boolean {
  return sign.startsWith('<') || sign.startsWith('>');
}

/** A word, or anything in quotes; undefined for what is neither, such as a second comparison. */
export function literalOf(text: string): string | undefined {
  const [, double, single, bare] = /^(?:"([^"]*)"|'([^']*)'|([^\s"'=<>&|]+))$/.exec(text.trim()) ?? [];
  return double ?? single ?? bare;
}
