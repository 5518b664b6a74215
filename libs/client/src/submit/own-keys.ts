import { randomUUID } from 'node:crypto';
import { GENERATED_KEY_LIFETIME_MS, GENERATED_KEY_PREFIX } from '@synod/wire';
import type { Calls, TryOptions } from '../connection/calls.js';
import { clientError } from '../errors.js';
import { mayHaveTakenEffect, toClientError } from '../connection/faults.js';
import { isUnset } from '../values/plain.js';

/** Returns a new idempotency key for this library's own retries, marked so that it can't displace a user's key. */
export function generateKey(): string {
  return GENERATED_KEY_PREFIX + randomUUID();
}

/** Returns the idempotency fields of a request: the caller's key, or else a generated key. */
export function keyOf(
  idempotencyKey: string | undefined,
  lifetimeMs?: number,
): { readonly idempotencyKey: string; readonly idempotencyKeyLifetimeMs: number } {
  if (isUnset(idempotencyKey)) {
    return { idempotencyKey: generateKey(), idempotencyKeyLifetimeMs: GENERATED_KEY_LIFETIME_MS };
  }
  // With exactly one hour, the cluster would take the caller's key for one that an older library has generated.
  const idempotencyKeyLifetimeMs = lifetimeMs === GENERATED_KEY_LIFETIME_MS ? lifetimeMs + 1 : (lifetimeMs ?? 0);
  return { idempotencyKey, idempotencyKeyLifetimeMs };
}

/**
 * Sends a job submission, retrying on other coordinators if necessary. After a failure with an unknown outcome, the
 * error includes the idempotency key, so that the caller can resubmit safely.
 */
export function submitUnderKey<Answer>(
  calls: Calls,
  idempotencyKey: string,
  options: TryOptions,
  submit: Parameters<typeof calls.withFailover<Answer>>[0],
): Promise<Answer> {
  let mayBeAccepted = false;
  const noteFailure = (error: unknown): never => {
    mayBeAccepted ||= mayHaveTakenEffect(toClientError(error));
    throw error;
  };
  const answer = calls.withFailover((coordinator, once) => submit(coordinator, once).catch(noteFailure), options);
  return answer.catch((error: unknown) => {
    if (!mayBeAccepted) throw error;
    const { code, facts, message } = toClientError(error);
    const advice = `it may have been taken all the same: repeat it with the idempotency key ${idempotencyKey}`;
    throw clientError(code, `${message}; ${advice}`, { ...facts, idempotencyKey, cause: error });
  });
}
