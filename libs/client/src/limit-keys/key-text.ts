import { LIMIT_KEY_MAX_CHARACTERS } from '@synod/wire';

/**
 * @internal Converts what a program gives as a limit key to text. The cluster has the same rules, but its refusal would
 * not name the key's source, and a bulk may take several requests.
 * @throws TypeError with what is wrong, and what to do
 */
export function limitKeyText(value: unknown): string {
  const isFiniteNumber = typeof value === 'number' && Number.isFinite(value);
  if (typeof value !== 'string' && typeof value !== 'bigint' && !isFiniteNumber) {
    const shown = typeof value === 'number' ? String(value) : `a value of the type ${typeof value}`;
    throw new TypeError(`a limit key is a string or a finite number, not ${shown}`);
  }
  const key = String(value);
  if (key.length > LIMIT_KEY_MAX_CHARACTERS)
    throw new TypeError(`the limit key has ${key.length} characters. Shorten the key to ${LIMIT_KEY_MAX_CHARACTERS}`);
  // UTF-8 can't hold half of a surrogate pair, so the cluster would get another key.
  if (/[\p{Cc}\p{Cs}]/u.test(key))
    throw new TypeError('the limit key has a control character or half of a surrogate pair. Remove that from the key');
  return key;
}
