import { createHmac } from 'node:crypto';
import type { Hmac } from 'node:crypto';
import type { SlicedWork } from '../../kernel/slices.js';

/** Hashes a decoded request, or a text. The order of a map's entries doesn't count, because some encoders shuffle them. */
export function* keyedHash(key: string, value: unknown): SlicedWork<string> {
  const hmac = createHmac('sha256', key);
  yield* addValue(hmac, value);
  return hmac.digest().toString('base64url', 0, 16);
}

function* addValue(hmac: Hmac, value: unknown): SlicedWork<void> {
  if (value instanceof Uint8Array) return void hmac.update(`<${value.length}>`).update(value);
  if (typeof value !== 'object' || value === null) return void hmac.update(`${JSON.stringify(value)},`);
  const entries = Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1));
  hmac.update('{');
  for (const [name, item] of entries) {
    hmac.update(JSON.stringify(name));
    yield* addValue(hmac, item);
    yield 1 / 16;
  }
  hmac.update('}');
}
