import type { RetryAdvice, RetryPolicy } from '@synod/jobs';
import { DELAY_MAX_MS } from '@synod/wire';
import type { WireRetryAdvice } from '@synod/wire';
import { readRetryPolicy } from './retry-policy.js';
import { Violations } from './violations.js';

/**
 * Reads a worker's advice on a retry. Nothing in it is refused, because refusing the report would lose the attempt's
 * outcome: a delay that is too long is shortened, and an invalid policy is left out.
 */
export function readRetryAdvice({ isFinal, isRequested, delayMs, defaultPolicy }: WireRetryAdvice): RetryAdvice {
  return {
    isFinal,
    isRequested,
    delayMs: delayMs === undefined ? undefined : Math.min(Number(delayMs), DELAY_MAX_MS),
    defaultPolicy: defaultPolicy ? readDefaultPolicy(defaultPolicy) : undefined,
  };
}

function readDefaultPolicy(wire: NonNullable<WireRetryAdvice['defaultPolicy']>): RetryPolicy | undefined {
  const violations = new Violations();
  // The worker applies these lists itself, so they need no room in the log.
  const policy = readRetryPolicy({ ...wire, notRetriedExitCodes: [], notRetriedErrors: [] }, '', violations);
  return violations.any ? undefined : policy;
}
