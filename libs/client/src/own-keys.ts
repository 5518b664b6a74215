import { randomUUID } from 'node:crypto';
import type { Calls, TryOptions } from './calls.js';
import { clientError } from './errors.js';
import { mayHaveTakenEffect, toClientError } from './faults.js';

/**
 * How long the cluster remembers an idempotency key that this library generated for its own retries. It is one hour
 * because the cluster stores keys that live an hour or less under a separate size limit. The many generated keys
 * therefore can't displace users' own keys, which live a day by default.
 */
export const OWN_KEY_LIFETIME_MS = 3_600_000;

/** Returns the idempotency fields of a request: the caller's key, or else a generated key. */
export function keyOf(
  idempotencyKey: string | undefined,
  idempotencyKeyLifetimeMs: number | undefined,
): { readonly idempotencyKey: string; readonly idempotencyKeyLifetimeMs: number } {
  if (idempotencyKey !== undefined) return { idempotencyKey, idempotencyKeyLifetimeMs: idempotencyKeyLifetimeMs ?? 0 };
  return { idempotencyKey: randomUUID(), idempotencyKeyLifetimeMs: OWN_KEY_LIFETIME_MS };
}

/**
 * Sends a job submission, retrying on other coordinators if necessary. After a failure with an unknown outcome, the
 * error includes the idempotency key, so that the caller can resubmit safely.
 */
export async function submitUnderKey<Answer>(
  calls: Calls,
  idempotencyKey: string,
  options: TryOptions,
  submit: Parameters<typeof calls.withFailover<Answer>>[0],
): Promise<Answer> {
  let mayBeAccepted = false;
  try {
    return await calls.withFailover(async (coordinator, once) => {
      try {
        return await submit(coordinator, once);
      } catch (error) {
        mayBeAccepted ||= mayHaveTakenEffect(toClientError(error));
        throw error;
      }
    }, options);
  } catch (error) {
    if (!mayBeAccepted) throw error;
    const { code, facts, message } = toClientError(error);
    const advice = `it may have been taken all the same: repeat it with the idempotency key ${idempotencyKey}`;
    throw clientError(code, `${message}; ${advice}`, { ...facts, idempotencyKey, cause: error });
  }
}
