import { parseJson } from '../../values/read-json.js';

const decoder = new TextDecoder('utf-8', { fatal: true });

/** Reads a payload or a result: undefined if it is empty, parsed if it is JSON, and otherwise a copy of the bytes. */
export function plainValueOf(bytes: Uint8Array | undefined): unknown {
  if (bytes === undefined || bytes.length === 0) return undefined;
  try {
    return parseJson(decoder.decode(bytes));
  } catch {
    return Buffer.from(bytes);
  }
}
