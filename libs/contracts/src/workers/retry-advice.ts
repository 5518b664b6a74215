import type { AttemptEnd, AttemptReport, RetryPolicy } from '@synod/jobs';
import { DELAY_MAX_MS, MESSAGE_MAX_CHARACTERS } from '@synod/wire';
import type { WireRetryAdvice } from '@synod/wire';
import { readRetryPolicy } from '../specs/retry-policy.js';
import { Violations } from '../validation/violations.js';

const INVALID_POLICY_NOTE = " (the handler's retry policy was ignored, because one of its values is out of range)";

/**
 * Reads a worker's advice on a retry. Nothing in it is refused, because refusing the report would lose the attempt's
 * outcome: a delay that is too long is shortened, and an invalid policy is left out, with a note in the message.
 */
export function readRetryAdvice(wire: WireRetryAdvice, end: AttemptEnd): Pick<AttemptReport, 'end' | 'retryAdvice'> {
  const { isFinal, isRequested } = wire;
  const delayMs = wire.delayMs === undefined ? undefined : Math.min(Number(wire.delayMs), DELAY_MAX_MS);
  const defaultPolicy = wire.defaultPolicy ? readDefaultPolicy(wire.defaultPolicy) : undefined;
  const retryAdvice = { isFinal, isRequested, delayMs, defaultPolicy };
  if (!wire.defaultPolicy || defaultPolicy !== undefined) return { end, retryAdvice };
  const message = end.message.slice(0, MESSAGE_MAX_CHARACTERS - INVALID_POLICY_NOTE.length) + INVALID_POLICY_NOTE;
  return { end: { ...end, message }, retryAdvice };
}

function readDefaultPolicy(wire: NonNullable<WireRetryAdvice['defaultPolicy']>): RetryPolicy | undefined {
  const violations = new Violations();
  // The worker applies these lists itself, so they need no room in the log.
  const policy = readRetryPolicy({ ...wire, notRetriedExitCodes: [], notRetriedErrors: [] }, '', violations);
  return violations.any ? undefined : policy;
}
