const ORDER_RADIX = 32;
/**
 * The number of digits to which the page number in a checkpoint's storage key is padded. Eleven base-32 digits hold 55
 * bits, which is enough for every safe integer.
 */
const ORDER_DIGITS = 11;

/** The key of the checkpoint record that holds the state's global counters. */
export const COUNTERS_KEY = 'c';

/**
 * Returns the storage key of one page of records in a checkpoint. The key is a letter for the kind of record, then the
 * page number. The number is zero-padded, so that keys sort in numeric order.
 */
export function checkpointKey(letter: string, number: number): string {
  return `${letter}/${number.toString(ORDER_RADIX).padStart(ORDER_DIGITS, '0')}`;
}

/** The inverse of {@link checkpointKey}. Returns undefined for any other text. */
export function parseCheckpointKey(key: string): { readonly letter: string; readonly number: number } | undefined {
  const [letter = '', digits = ''] = key.split('/');
  const number = Number.parseInt(digits, ORDER_RADIX);
  const isKey = Number.isSafeInteger(number) && number > 0 && checkpointKey(letter, number) === key;
  return isKey ? { letter, number } : undefined;
}
