const BYTE_ORDER_MARK = /^\uFEFF/;
const SINGLE_LINE = /^([^\r\n]*)(?:[\r\n][ \t\r\n]*)?$/;

/**
 * Returns a secret without what an editor or a shell adds to it: a byte-order mark, and the blank lines after a single
 * line. Several lines keep their breaks, because `ssh` refuses a key without its final one.
 */
export function savedSecret(text: string): string {
  const unmarked = text.replace(BYTE_ORDER_MARK, '');
  return SINGLE_LINE.exec(unmarked)?.[1] ?? unmarked;
}
