import type { JobOptions, RetryPolicy } from '@synod/client';
import { RETRY_ATTEMPTS_MAX } from '@synod/wire';
import { errorAt } from '../notices/finding.js';
import { record } from '../notices/record-findings.js';
import { counted } from './counted.js';
import { integer, isFields, isNumber, keysOf, malformed, messageOf, refuseUnknown, type Fields } from './fields.js';
import type { FilePlace } from './file-place.js';

/** The number of attempts that the coordinator gives a retry policy whose `maxAttempts` is 0. */
const DEFAULT_ATTEMPTS = 3;
const ZERO_ATTEMPTS = `has retry.maxAttempts 0, which means ${DEFAULT_ATTEMPTS} tries: write retries: 0 for no retry, or leave it out`;

/**
 * Parses a job's `retries` and `retry`. `retries` counts the attempts after the first, as `--retries` does. `retry` is
 * a retry policy, or the number of all attempts.
 */
export function parseRetries({ retries, retry }: Fields, place: FilePlace): Pick<JobOptions, 'retry'> {
  const policy = retry === undefined ? undefined : parsePolicy(retry, place.at('retry'));
  if (retries === undefined) {
    if (isNumber(retry)) checkBareRetry(integer(retry, place), place);
    else if (policy?.maxAttempts === 0) record(place, [errorAt(['retry', 'maxAttempts'], ZERO_ATTEMPTS)]);
    return policy === undefined ? {} : { retry: policy };
  }
  if (policy?.maxAttempts !== undefined) {
    const other = isNumber(retry) ? 'retry' : 'retry.maxAttempts';
    throw malformed(place.at('retries', ''), `has retries and ${other}, which both count tries: keep only retries`);
  }
  const count = parseCount(retries, place.at('retries'));
  return count === 0 && policy === undefined ? {} : { retry: { ...policy, maxAttempts: count + 1 } };
}

function parseCount(value: unknown, place: FilePlace): number {
  if (isFields(value)) throw malformed(place, 'needs a number; settings such as backoff go under retry:');
  const count = integer(value, place);
  if (count < 0 || count >= RETRY_ATTEMPTS_MAX)
    throw malformed(place, `must be from 0 to ${RETRY_ATTEMPTS_MAX - 1}, not ${count}`);
  return count;
}

function parsePolicy(value: unknown, place: FilePlace): RetryPolicy {
  if (isNumber(value)) return { maxAttempts: integer(value, place) };
  if (!isFields(value)) throw malformed(place, 'needs a mapping, such as {initial: 1m}; to count, write retries: 2');
  refuseUnknown(value, keysOf('RetryPolicy'), place);
  return messageOf('RetryPolicy', value, place);
}

/** `retry: N` is easily read as N retries. For 0 and 1, it then says the opposite of whether the job is retried. */
function checkBareRetry(written: number, place: FilePlace): void {
  // A number out of range is refused when the job is submitted.
  if (written < 0 || written > RETRY_ATTEMPTS_MAX) return;
  const tries = written === 0 ? DEFAULT_ATTEMPTS : written;
  const meaning = `${counted(tries, 'try', 'tries')} in all, so ${retriesText(tries - 1)}`;
  const asRetries = written < RETRY_ATTEMPTS_MAX ? `, or retries: ${written} for ${retriesText(written)}` : '';
  const advice = `write retries: ${tries - 1} for the same${asRetries}`;
  const text = `has retry: ${written}, which means ${meaning}; ${advice}`;
  record(place, [{ key: ['retry'], text, isError: written <= 1 }]);
}

function retriesText(count: number): string {
  return count === 0 ? 'no retry' : counted(count, 'retry', 'retries');
}
