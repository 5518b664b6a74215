import { randomUUID } from 'node:crypto';
import { GENERATED_KEY_LIFETIME_MS, GENERATED_KEY_PREFIX } from '@synod/wire';
import { isUnset } from '../values/plain.js';

/** Returns a new idempotency key for this library's own retries, marked so that it can't displace a user's key. */
export function generateKey(): string {
  return GENERATED_KEY_PREFIX + randomUUID();
}

/**
 * Returns the idempotency fields of a request: the caller's key, or else a generated key. An empty key counts as not
 * given, because the library's own resend of a request without a key could take effect twice.
 */
export function keyOf(
  idempotencyKey: string | undefined,
  lifetimeMs?: number,
): { readonly idempotencyKey: string; readonly idempotencyKeyLifetimeMs: number } {
  if (isUnset(idempotencyKey) || idempotencyKey === '') {
    return { idempotencyKey: generateKey(), idempotencyKeyLifetimeMs: GENERATED_KEY_LIFETIME_MS };
  }
  // With exactly one hour, the cluster would take the caller's key for one that an older library has generated.
  const idempotencyKeyLifetimeMs = lifetimeMs === GENERATED_KEY_LIFETIME_MS ? lifetimeMs + 1 : (lifetimeMs ?? 0);
  return { idempotencyKey, idempotencyKeyLifetimeMs };
}
