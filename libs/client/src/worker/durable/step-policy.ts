import { createHash } from 'node:crypto';
import { RETRY_ATTEMPTS_DEFAULT, RETRY_ATTEMPTS_MAX } from '@synod/wire';
import { checked, invalid } from '../../convert/checks.js';
import type { RetryPolicy } from '../../generated/api-types.js';
import { isPlainObject } from '../../values/plain.js';
import { DurableStepError } from './errors.js';
import type { DurableStepOptions } from './methods.js';
import { checkedDurationMs, checkOptionNames } from './waits.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** The defaults and limits are those of a job's retry policy. */
const DEFAULT_INITIAL_MS = 1_000;
const DEFAULT_JITTER_PERCENT = 20;
const LIMITS = [
  ['maxAttempts', RETRY_ATTEMPTS_MAX],
  ['initialMs', DAY_MS],
  ['maxMs', 7 * DAY_MS],
  ['jitterPercent', 100],
] as const;

/** The checked options of a step. */
export interface StepPolicy {
  readonly retry?: RetryPolicy;
  readonly timeoutMs?: number;
}

export const SINGLE_TRY: StepPolicy = {};

/**
 * Returns undefined if the step has neither a retry policy nor a timeout.
 * @throws DurableStepError
 */
export function stepPolicyOf(name: string, options: DurableStepOptions = {}): StepPolicy | undefined {
  checkOptionNames(`the step "${name}"`, options, ['retry', 'timeoutMs']);
  const policy = options.retry === undefined ? undefined : { retry: checkedRetry(name, options.retry) };
  if (options.timeoutMs === undefined) return policy;
  const timeoutMs = checkedDurationMs(`the timeout of the step "${name}"`, options.timeoutMs);
  if (timeoutMs === 0) throw new DurableStepError(`the timeout of the step "${name}" must be above 0, or left out`);
  return { ...policy, timeoutMs };
}

function checkedRetry(name: string, given: RetryPolicy): RetryPolicy {
  try {
    if (!isPlainObject(given)) throw invalid('retry', 'must be like { maxAttempts: 5 }');
    const retry = checked<RetryPolicy>('RetryPolicy', given, 'retry.');
    for (const [field, max] of LIMITS) {
      const value = retry[field] ?? 0;
      if (value < 0 || value > max) throw invalid(`retry.${field}`, `must be from 0 to ${max}`);
    }
    return retry;
  } catch (error) {
    throw new DurableStepError(`the step "${name}" has an invalid option: ${(error as Error).message}`);
  }
}

export function maxTriesOf({ retry }: StepPolicy): number {
  return retry === undefined ? 1 : retry.maxAttempts || RETRY_ATTEMPTS_DEFAULT;
}

/**
 * Returns the delay after a step's try with the number `tries` has failed. The jitter comes from the step's key, so
 * that it differs between jobs, and a simulation can be repeated.
 */
export function backOffMs({ retry = {} }: StepPolicy, key: string, tries: number): number {
  const factors = { fixed: 1, linear: tries, exponential: 2 ** (tries - 1) };
  const grownMs = (retry.initialMs ?? DEFAULT_INITIAL_MS) * factors[retry.backoff ?? 'exponential'];
  const fraction = createHash('sha256').update(`${key} ${tries}`).digest().readUInt32BE() / 2 ** 32;
  const jitter = (fraction * (retry.jitterPercent ?? DEFAULT_JITTER_PERCENT)) / 100;
  return Math.round(Math.min(grownMs, retry.maxMs || HOUR_MS) * (1 - jitter));
}
