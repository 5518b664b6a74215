const ORDER_RADIX = 32;
/** Enough for every safe integer: 55 bits. */
const ORDER_DIGITS = 11;

/** What of the state belongs to no row. */
export const COUNTERS_KEY = 'c';

/** The key of one page of a checkpoint: a letter for the kind of its rows, and a number that sorts as the number does. */
export function checkpointKey(letter: string, number: number): string {
  return `${letter}/${number.toString(ORDER_RADIX).padStart(ORDER_DIGITS, '0')}`;
}

/** The parts of an {@link checkpointKey}; undefined for any other text. */
export function parseCheckpointKey(key: string): { readonly letter: string; readonly number: number } | undefined {
  const number = Number.parseInt(key.slice(2), ORDER_RADIX);
  const letter = key.slice(0, 1);
  const isKey = Number.isSafeInteger(number) && number > 0 && checkpointKey(letter, number) === key;
  return isKey ? { letter, number } : undefined;
}
