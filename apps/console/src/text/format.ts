/** Formats an integer with thousands separators, as in `12,345`. */
export function number(value: number | string): string {
  return String(value).replace(/\B(?=(\d{3})+$)/g, ',');
}

export function counted(value: number | string, noun: string): string {
  return `${number(value)} ${noun}${Number(value) === 1 ? '' : 's'}`;
}

export function percent(share: number): string {
  return `${Math.round(share * 1_000) / 10} %`;
}

export function size(bytes: number | string): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, Number(bytes))) / 10));
  return `${Math.round((10 * Number(bytes)) / 1_024 ** power) / 10} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** Splits camel case into words: `timedOut` becomes `timed out`. */
export function spaced(word: string): string {
  return word.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

export function capitalized(phrase: string): string {
  return phrase.charAt(0).toUpperCase() + phrase.slice(1);
}

/** Turns a phrase into a sentence, with a capital letter and a full stop. */
export function sentence(phrase: string): string {
  return `${capitalized(phrase)}.`;
}

export function pairs(labels: Readonly<Record<string, string>> = {}): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(', ');
}

/** Decodes base64 to a string if it is valid UTF-8, and to raw bytes otherwise. */
export function decoded(base64: string): string | Uint8Array {
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return bytes;
  }
}

/** Cuts a text to at most `maxLength` UTF-16 units, without splitting a surrogate pair, and marks the cut. */
export function shortened(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}

/** Cuts the middle of a text that has more than `maxLength` characters, so that texts with different ends stay apart. */
export function abridged(text: string, maxLength: number): string {
  const characters = Array.from(text);
  if (characters.length <= maxLength) return text;
  const head = Math.floor(maxLength / 3);
  return [...characters.slice(0, head), '…', ...characters.slice(head + 1 - maxLength)].join('');
}
