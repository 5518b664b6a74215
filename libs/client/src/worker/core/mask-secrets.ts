import { isObject } from '../../values/plain.js';
import { unlessThrown } from '../../values/text-of.js';

const MASK = '[synod:secret]';
/** A shorter value is not masked, because it occurs in ordinary text. */
const MIN_SECRET_CHARACTERS = 4;

/** Replaces the strings and numbers of a secret payload in a text. A payload that is not JSON counts as one string. */
export function maskSecrets(text: string, payload: Uint8Array): string {
  const payloadText = Buffer.from(payload).toString();
  const values: unknown[] = [unlessThrown((): unknown => JSON.parse(payloadText)) ?? payloadText];
  // Parsing rounds a long number, so its digits are taken from the text.
  const secrets: string[] = [...(payloadText.match(/\d{16,}/g) ?? [])];
  for (const value of values) {
    if (typeof value === 'number') secrets.push(String(value));
    // A string also appears with escapes, when the handler logs its payload as JSON.
    else if (typeof value === 'string') secrets.push(value, JSON.stringify(value).slice(1, -1));
    else if (isObject(value)) for (const inner of Object.values(value)) values.push(inner);
  }
  const longestFirst = secrets
    .filter(({ length }) => length >= MIN_SECRET_CHARACTERS)
    .sort((left, right) => right.length - left.length);
  let pieces = [text];
  for (const secret of longestFirst) pieces = pieces.flatMap((piece) => piece.split(secret));
  return pieces.join(MASK);
}
