// Decimal numbers are compared digit by digit, because a JavaScript number keeps only about 16 digits.

const DECIMAL = /^(-?)(\d+)(?:\.(\d+))?(?:e([-+]?\d+))?$/i;

/** The number `sign × 0.digits × 10^exponent`. The digits have no leading zero. */
interface Decimal {
  readonly sign: -1 | 0 | 1;
  readonly digits: string;
  readonly exponent: bigint;
}

/** Whether the text is a number such as `7`, `007`, `-1.10` or `1e3`. */
export function isDecimal(text: string): boolean {
  return DECIMAL.test(text);
}

/**
 * Compares two texts that satisfy {@link isDecimal}, without rounding. Returns a negative number if the left one is
 * smaller, 0 if they are equal, and a positive number if the left one is larger.
 */
export function compareDecimals(leftText: string, rightText: string): number {
  const left = parseDecimal(leftText);
  const right = parseDecimal(rightText);
  if (left.sign !== right.sign || left.sign === 0) return left.sign - right.sign;
  if (left.exponent !== right.exponent) return left.exponent > right.exponent ? left.sign : -left.sign;
  const leftDigits = left.digits.padEnd(right.digits.length, '0');
  const rightDigits = right.digits.padEnd(left.digits.length, '0');
  if (leftDigits === rightDigits) return 0;
  return leftDigits > rightDigits ? left.sign : -left.sign;
}

function parseDecimal(text: string): Decimal {
  const [, minus, whole = '', fraction = '', exponent = '0'] = DECIMAL.exec(text) ?? [];
  const digits = (whole + fraction).replace(/^0+/, '');
  if (digits === '') return { sign: 0, digits, exponent: 0n };
  return { sign: minus === '-' ? -1 : 1, digits, exponent: BigInt(exponent) + BigInt(digits.length - fraction.length) };
}
