// Hides the values of a secret payload in a job's log and error messages.
//
// The rule is that of the Python library's `SecretMask`. A value of at least 4 bytes is masked, and so are any 10
// consecutive bytes of a longer one, because libraries shorten the values that they quote. A text is searched as it is,
// and again without its escapes. The time of a search depends only on the length of the text.
import { MASKED_VALUE_MIN_BYTES, PROGRESS_VALUE_MAX_BYTES } from '@synod/wire';
import { isObject } from '../../values/plain.js';
import { parseJson } from '../../values/read-json.js';
import { unlessThrown } from '../../values/text-of.js';
import { writeJson } from '../../values/write-json.js';

const MASK = '[synod:secret]';
/** `JSON.parse` quotes this many characters of an invalid text. */
const PIECE_BYTES = 10;

/**
 * Matches `\u00f6`, `\xf6` and `%F6`, any other character after a backslash, and a plus. Each level of quoting adds
 * backslashes, so a run of them counts as one.
 */
const ESCAPE = /\\+u([\da-fA-F]{4})(?:\\+u([dD][c-fC-F][\da-fA-F]{2}))?|(?:\\+x|%)([\da-fA-F]{2})|\\+(.?)|\+/g;

/** A text's bytes in UTF-8, as a string with one character for each byte. Unlike buffers, strings are keys of a Set. */
type Bytes = string;

interface Pieces {
  readonly all: ReadonlySet<Bytes>;
  /** The first bytes of each piece that is shorter than the usual size. */
  readonly shortStarts: ReadonlySet<Bytes>;
}

/** Masks the strings and numbers of one payload. A payload that is not JSON counts as one string. */
export class SecretMask {
  private pieces: Pieces | undefined;

  constructor(private readonly payload: Uint8Array) {}

  apply(text: string): string {
    const bytes = bytesOf(text);
    const flags = this.flagSecrets(bytes);
    if (!flags.includes(1)) return text;
    let masked = '';
    for (const [at, flag] of flags.entries()) {
      if (flag === 0) masked += bytes.charAt(at);
      else if (flags[at - 1] !== 1) masked += MASK;
    }
    return Buffer.from(masked, 'latin1').toString();
  }

  /** Masks inside a JSON text, so that it stays valid and within the limit for a progress value. */
  applyToProgressValue(json: string): string {
    const masked = writeJson(this.applyToJson(parseJson(json)), 'progress').text;
    return Buffer.byteLength(masked) <= PROGRESS_VALUE_MAX_BYTES ? masked : JSON.stringify(MASK);
  }

  private applyToJson(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((item) => this.applyToJson(item));
    if (isObject(value)) {
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [this.apply(key), this.applyToJson(item)]));
    }
    if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'bigint') return value;
    const masked = this.apply(String(value));
    return masked.includes(MASK) ? masked : value;
  }

  /** Returns a 1 for each byte that is part of a secret, and a 0 for each other byte. */
  private flagSecrets(bytes: Bytes): Uint8Array {
    const flags = new Uint8Array(bytes.length);
    const flag = (start = 0, end = bytes.length): void => {
      // A piece may start or end inside a character.
      while (continuesCharacter(bytes, start)) start -= 1;
      while (continuesCharacter(bytes, end)) end += 1;
      flags.fill(1, start, end);
    };
    for (const [start, end] of this.findPieces(bytes)) flag(start, end);
    if (bytes.search(ESCAPE) === -1) return flags;
    const { unescaped, positions } = withoutEscapes(bytes);
    for (const [start, end] of this.findPieces(unescaped)) flag(positions[start], positions[end]);
    return flags;
  }

  /** Yields the start and the end of the longest piece at each position that has one. */
  private *findPieces(bytes: Bytes): Generator<[number, number]> {
    const { all, shortStarts } = (this.pieces ??= piecesOf(this.payload));
    for (let start = 0; start < bytes.length; start += 1) {
      const minEnd = start + MASKED_VALUE_MIN_BYTES;
      let end = Math.min(start + PIECE_BYTES, bytes.length);
      if (!all.has(bytes.slice(start, end)) && !shortStarts.has(bytes.slice(start, minEnd))) continue;
      while (end >= minEnd && !all.has(bytes.slice(start, end))) end -= 1;
      if (end >= minEnd) yield [start, end];
    }
  }
}

function piecesOf(payload: Uint8Array): Pieces {
  // The mask counts as a secret, so that a masked text stays the same when it is masked again.
  const values = [MASK, ...valuesOf(Buffer.from(payload).toString())];
  const lines = values.flatMap((value) => value.split(/[\r\n]/)).map((line) => bytesOf(line.trim()));
  const forms = new Set(lines.flatMap((line) => [line, withoutEscapes(line).unescaped]));
  const all = new Set<Bytes>();
  for (const form of forms) {
    if (form.length < MASKED_VALUE_MIN_BYTES) continue;
    for (let at = 0; at <= Math.max(form.length - PIECE_BYTES, 0); at += 1) all.add(form.slice(at, at + PIECE_BYTES));
  }
  const shortForms = [...forms].filter((form) => form.length < PIECE_BYTES);
  return { all, shortStarts: new Set(shortForms.map((form) => form.slice(0, MASKED_VALUE_MIN_BYTES))) };
}

/** Yields the strings and numbers, also those of a string that holds JSON. */
function* valuesOf(payload: string): Generator<string> {
  // Parsing may round a long number, so its digits are taken from the text.
  yield* payload.match(/\d{16,}/g) ?? [];
  const parsed = unlessThrown(() => parseJson(payload));
  const values: unknown[] = [parsed === undefined ? payload : parsed];
  for (const value of values) {
    if (isObject(value)) for (const inner of Object.values(value)) values.push(inner);
    if (typeof value === 'string' || typeof value === 'number') yield String(value);
    if (typeof value === 'string' && /^[{[]/.test(value)) values.push(unlessThrown(() => parseJson(value)));
  }
}

/** Returns the unescaped bytes, and the position in `bytes` of each of them. */
function withoutEscapes(bytes: Bytes): { readonly unescaped: Bytes; readonly positions: readonly number[] } {
  let unescaped = '';
  const positions: number[] = [];
  let position = 0;
  const copyUpTo = (end: number): void => {
    unescaped += bytes.slice(position, end);
    for (; position < end; position += 1) positions.push(position);
  };
  for (const escape of bytes.matchAll(ESCAPE)) {
    copyUpTo(escape.index);
    unescaped += replacementOf(escape);
    while (positions.length < unescaped.length) positions.push(position);
    position += escape[0].length;
  }
  copyUpTo(bytes.length);
  return { unescaped, positions };
}

function replacementOf([, unit, lowSurrogate = '', byte, character]: RegExpMatchArray): Bytes {
  if (unit !== undefined) {
    const units = Buffer.from(unit + lowSurrogate, 'hex').swap16();
    return bytesOf(units.toString('utf16le'));
  }
  if (byte !== undefined) return Buffer.from(byte, 'hex').toString('latin1');
  if (character !== undefined) return character === 't' ? '\t' : character;
  // A URL's query has a plus for each space.
  return ' ';
}

function bytesOf(text: string): Bytes {
  return Buffer.from(text).toString('latin1');
}

function continuesCharacter(bytes: Bytes, at: number): boolean {
  return (bytes.charCodeAt(at) & 0xc0) === 0x80;
}
