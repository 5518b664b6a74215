import type { RetryPolicy } from '@synod/jobs';
import { ENUM_NAMES } from '@synod/wire';
import { enumCodec } from '../enums.js';
import {
  BACKOFF_INITIAL_DEFAULT_MS,
  BACKOFF_INITIAL_MAX_MS,
  BACKOFF_JITTER_DEFAULT_PERCENT,
  BACKOFF_MAX_DEFAULT_MS,
  BACKOFF_MAX_MS,
  NOT_RETRIED_ERRORS_MAX,
  NOT_RETRIED_EXIT_CODES_MAX,
  RETRY_ATTEMPTS_DEFAULT,
  RETRY_ATTEMPTS_MAX,
} from '@synod/wire';
import { integer, messageReader, sortedSet, text, whenSet, enumValue } from '../validation/reader.js';
import { ERROR_TYPE_RULE } from '../validation/rules.js';

export const readRetryPolicy = messageReader<RetryPolicy>('RetryPolicy', {
  maxAttempts: integer({ min: 1, max: RETRY_ATTEMPTS_MAX, fallback: RETRY_ATTEMPTS_DEFAULT }),
  backoff: enumValue(enumCodec(ENUM_NAMES.Backoff), 'exponential'),
  initialMs: whenSet(integer({ min: 0, max: BACKOFF_INITIAL_MAX_MS, unit: 'ms' }), BACKOFF_INITIAL_DEFAULT_MS),
  maxMs: integer({ min: 1, max: BACKOFF_MAX_MS, fallback: BACKOFF_MAX_DEFAULT_MS, unit: 'ms' }),
  jitterPercent: whenSet(integer({ min: 0, max: 100 }), BACKOFF_JITTER_DEFAULT_PERCENT),
  notRetriedExitCodes: sortedSet(
    NOT_RETRIED_EXIT_CODES_MAX,
    integer({ min: -(2 ** 31), max: 2 ** 31 - 1 }),
    (left, right) => left - right,
  ),
  notRetriedErrors: sortedSet(NOT_RETRIED_ERRORS_MAX, text({ ...ERROR_TYPE_RULE, required: true }), (left, right) =>
    left < right ? -1 : 1,
  ),
});
