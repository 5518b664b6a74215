import { warnOfField, type FieldPath, type Place } from './field-warnings.js';

/** A JavaScript number never needs more significant digits than this. */
const MAX_DIGITS = 17;
const MAX_REPORTED_NUMBERS = 100;

/** Matches every text with a number that may be rounded, and few others. It spares most texts the full scan. */
const SUSPECT = /(?:^|[\s,:[])-?(?:\d{16}|0\.0*[1-9]\d{17}|[1-9][\d.]{18}|[\d.]+[eE][+-]?\d{3})/;
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*|[[\]{},]/g;

/** Returns the paths of the numbers that `JSON.parse` changes. `json` must be valid JSON. */
export function roundedNumbersIn(json: string): readonly FieldPath[] {
  if (!SUSPECT.test(json)) return [];
  const found: FieldPath[] = [];
  /** For each open array, the current index. For each open object, the current key in quotes, or '' before the key. */
  const open: (string | number)[] = [];
  for (const token of json.match(TOKEN) ?? []) {
    const current = open.at(-1);
    if (token === '[') open.push(0);
    else if (token === '{') open.push('');
    else if (token === ']' || token === '}') open.pop();
    else if (token === ',') open[open.length - 1] = typeof current === 'number' ? current + 1 : '';
    else if (current === '') open[open.length - 1] = token;
    else if (!token.startsWith('"') && isRounded(token)) found.push(open.map(unquoted));
    if (found.length === MAX_REPORTED_NUMBERS) break;
  }
  return found;
}

/** Warns of numbers that were rounded. `exactText` says where the program finds all digits. */
export function warnOfRoundedNumbers(place: Place, paths: readonly FieldPath[], exactText: string): void {
  const text = `has more digits than a JavaScript number holds, and is rounded: send it as a string, or read ${exactText}`;
  for (const path of paths) warnOfField(place, path, { code: 'SYNOD_NUMBER_ROUNDED', text });
}

function isRounded(literal: string): boolean {
  const number = Number(literal);
  // A number that JavaScript wrote comes back unchanged, however large it is.
  if (String(number) === literal) return false;
  if (!Number.isFinite(number)) return true;
  if (/^-?\d+$/.test(literal)) return !Number.isSafeInteger(number);
  const digits = literal.replace(/e.*/i, '').replaceAll(/\D/g, '');
  const significant = /[1-9](?:\d*[1-9])?/.exec(digits)?.[0].length ?? 0;
  return significant > (number === 0 ? 0 : MAX_DIGITS);
}

function unquoted(key: string | number): string | number {
  return typeof key === 'number' ? key : (JSON.parse(key) as string);
}
