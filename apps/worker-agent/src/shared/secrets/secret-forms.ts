import { isUtf8 } from 'node:buffer';
import { MASKED_VALUE_MIN_BYTES } from '@synod/wire/limits';
import { innerPasswords } from './inner-passwords.js';
import { quotedForms } from './quoted-forms.js';

/** The length below which one line of a secret is not masked on its own. Such lines are mostly `}`, `true` or `done`. */
const MIN_LINE_BYTES = 6;

/**
 * The most bytes of derived forms for one attempt, which bounds the time and memory for building the search. A private
 * key needs about 25 KiB. Beyond the limit, quoted forms are left out first. The values themselves are always masked.
 */
const MAX_DERIVED_BYTES = 1024 * 1024;

/**
 * Returns the byte sequences to mask for these secrets: each value, each of its lines, the passwords inside it, and
 * what shells, JSON and URLs make of them. Whitespace around a value or a line is not part of it, so an indented
 * value is found too.
 */
export function secretForms(secrets: readonly Buffer[]): Buffer[] {
  const values = secrets.map(trimmed).filter(({ length }) => length >= MASKED_VALUE_MIN_BYTES);
  const texts = values.filter((value) => isUtf8(value)).map((value) => value.toString());
  const forms = [...values];
  const seen = new Set(values.map((value) => value.toString('latin1')));
  let freeBytes = MAX_DERIVED_BYTES;
  for (const form of derivedForms(texts)) {
    const key = form.toString('latin1');
    if (seen.has(key)) continue;
    seen.add(key);
    if (form.length > freeBytes) break;
    freeBytes -= form.length;
    if (form.length >= MASKED_VALUE_MIN_BYTES) forms.push(form);
  }
  return forms;
}

/** Yields the forms in which the texts may appear, the most likely ones first. */
function* derivedForms(texts: readonly string[]): Generator<Buffer> {
  const plain = [...texts, ...texts.flatMap(innerPasswords), ...texts.flatMap(linesOf)];
  const pieces = new Set([...plain, ...plain.map(collapsed)]);
  for (const piece of pieces) yield Buffer.from(piece);
  for (const piece of pieces) yield* quotedForms(piece);
}

function linesOf(text: string): string[] {
  return text
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => Buffer.byteLength(line) >= MIN_LINE_BYTES);
}

/** Returns the text as `echo $VALUE` prints it. */
function collapsed(text: string): string {
  return text.replaceAll(/[ \t\n]+/g, ' ');
}

function trimmed(value: Buffer): Buffer {
  const isVisible = (byte: number) => byte > 0x20;
  return value.subarray(Math.max(0, value.findIndex(isVisible)), value.findLastIndex(isVisible) + 1);
}
