import type { RateLimit } from '@synod/client';
import { option, unitOf } from '@synod/config';
import { readTime, TimeError } from '@synod/cron';
import { DELAY_MAX_MS } from '@synod/wire';
import { InvalidValue } from './invalid-value.js';

/**
 * Parses a time with `readTime` from `libs/cron`. @throws InvalidValue, whose message describes the accepted formats
 */
export function parseTime(text: string, zoneOf?: () => string): number {
  try {
    return readTime(text, zoneOf);
  } catch (error) {
    if (error instanceof TimeError) throw new InvalidValue(error.facts.allowed);
    throw error;
  }
}

/** Validates a duration that is used as a delay or a maximum wait. */
export const anyDelay = option.durationMs({ summary: '', minMs: 0, maxMs: DELAY_MAX_MS });

/** Parses a rate limit: `100/min`, `10/1s`, `10/1s/20` with a burst, or `10/1s/window`. @throws InvalidValue */
export function parseRate(text: string): RateLimit {
  const [, tokens, per = '', burst] = /^\s*(\d{1,7})\s*\/\s*([^/]+?)\s*(?:\/\s*(\d{1,7}|window)\s*)?$/.exec(text) ?? [];
  const perMs = anyDelay.schema.safeParse(unitOf(per) === undefined ? per : `1${per}`);
  if (tokens === undefined || !perMs.success)
    throw new InvalidValue(
      'starts in a time, such as 100/min or 10/1s, with a burst of its own: 10/1s/20, or in fixed windows: 10/1s/window',
    );
  const rate = { tokens: Number(tokens), perMs: perMs.data as number };
  if (burst === undefined) return rate;
  return burst === 'window' ? { ...rate, fixedWindow: true } : { ...rate, burst: Number(burst) };
}
