import { readRetryAfterMs } from '@synod/base';
import type { Answer } from '../../shared/http/exchange.js';

const TOO_MANY_REQUESTS = 429;
/** Keeps `Retry-After: 0`, or a date in the past, from causing a burst of requests. */
const MIN_SNOOZE_MS = 1_000;
const MAX_SNOOZE_MS = 86_400_000;

/** Returns how long the job should snooze, or undefined unless the response is a 429 with a valid `Retry-After`. */
export function snoozeMsOf({ status, headers }: Answer, nowMs: number): number | undefined {
  const waitMs = status === TOO_MANY_REQUESTS ? readRetryAfterMs(headers, nowMs) : undefined;
  return waitMs === undefined ? undefined : Math.min(Math.max(Math.ceil(waitMs), MIN_SNOOZE_MS), MAX_SNOOZE_MS);
}
