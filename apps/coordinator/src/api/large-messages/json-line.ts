import type { SlicedWork } from '../../kernel/slices.js';
import { isLarge } from './message-parts.js';

/** Text is converted to bytes whenever this many characters have been collected. */
const CHUNK_CHARACTERS = 65_536;
/** About how many characters an ordinary job or step takes as JSON. */
const CHARACTERS_PER_UNIT = 1_000;

/** Serializes plain JSON data as UTF-8, followed by a newline. A large value is serialized one part at a time. */
export function* jsonLine(json: unknown): SlicedWork<Buffer> {
  const chunks: Buffer[] = [];
  let text = '';
  for (const piece of piecesOf(json, '')) {
    text += piece;
    if (text.length >= CHUNK_CHARACTERS) {
      chunks.push(Buffer.from(text));
      text = '';
    }
    yield piece.length / CHARACTERS_PER_UNIT;
  }
  return Buffer.concat([...chunks, Buffer.from(`${text}\n`)]);
}

/** Yields the JSON text of a value in pieces. The first piece begins with `prefix`. */
function* piecesOf(json: unknown, prefix: string): Generator<string> {
  if (!isLarge(json)) {
    yield prefix + JSON.stringify(json ?? null);
  } else if (Array.isArray(json)) {
    for (const [index, item] of json.entries()) yield* piecesOf(item, index === 0 ? `${prefix}[` : ',');
    yield ']';
  } else {
    const entries = Object.entries(json as object).filter(([, value]) => value !== undefined);
    for (const [index, [name, value]] of entries.entries()) {
      yield* piecesOf(value, `${index === 0 ? `${prefix}{` : ','}${JSON.stringify(name)}:`);
    }
    yield '}';
  }
}
