// Tables keep a SHA-256 hash as eight 32-bit words, which can be stored outside the JavaScript heap.

export const WORDS_PER_HASH = 8;
const DIGITS_PER_WORD = 8;
/** Looking up the digits of a byte is several times faster than formatting a word. */
const DIGITS_OF_BYTES = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Whether the text is a hash in the form that records have. No other text can name a stored value. */
export function isSha256(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

export function wordsOfHash(sha256: string): number[] {
  const words: number[] = [];
  for (let start = 0; start < sha256.length; start += DIGITS_PER_WORD) {
    words.push(Number.parseInt(sha256.slice(start, start + DIGITS_PER_WORD), 16) | 0);
  }
  return words;
}

export function hashOfWords(words: Iterable<number>): string {
  let hash = '';
  for (const word of words)
    for (let shift = 24; shift >= 0; shift -= 8) hash += DIGITS_OF_BYTES[(word >>> shift) & 0xff];
  return hash;
}
