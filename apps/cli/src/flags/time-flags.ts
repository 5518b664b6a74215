import { option, unitOf } from '@synod/config';
import { DELAY_MAX_MS } from '@synod/wire';
import type { RateLimit } from '@synod/client';
import { flagParser, InvalidValue } from './flags.js';
import { ownTimeZone, parseTime } from './time-text.js';

/** A delay, or a time to wait at most. */
export const anyDelay = option.durationMs({ summary: '', minMs: 0, maxMs: DELAY_MAX_MS });

/** A parser for commander; a time that names no zone is one of this machine's. */
export function timeFlag(flag: string): (text: string) => number {
  return flagParser(flag, (text) => parseTime(text, ownTimeZone));
}

/** The same for a time that has passed; a duration says how long ago. */
export function pastTimeFlag(flag: string): (text: string) => number {
  return timeOrSpanFlag(flag, -1);
}

/** The same for what is to come: `2h` is two hours from now. */
export function comingTimeFlag(flag: string): (text: string) => number {
  return timeOrSpanFlag(flag, 1);
}

function timeOrSpanFlag(flag: string, direction: 1 | -1): (text: string) => number {
  const timeOf = timeFlag(flag);
  return (text) => {
    const spanMs = anyDelay.schema.safeParse(text);
    return spanMs.success && /[a-z]$/i.test(text) ? Date.now() + direction * (spanMs.data as number) : timeOf(text);
  };
}

/** `100/min`, `10/1s` or, with a burst, `10/1s/20`. @throws Unfit */
export function parseRate(text: string): RateLimit {
  const [, tokens, per = '', burst] = /^\s*(\d{1,7})\s*\/\s*([^/]+?)\s*(?:\/\s*(\d{1,7})\s*)?$/.exec(text) ?? [];
  const perMs = anyDelay.schema.safeParse(unitOf(per) === undefined ? per : `1${per}`);
  if (tokens === undefined || !perMs.success)
    throw new InvalidValue('starts in a time, such as 100/min or 10/1s, or with a burst of its own: 10/1s/20');
  return {
    tokens: Number(tokens),
    perMs: perMs.data as number,
    ...(burst === undefined ? {} : { burst: Number(burst) }),
  };
}

/** A parser for commander; `none` is no rate. */
export function rateFlag(flag: string): (text: string) => RateLimit | 'none' {
  return flagParser(flag, (text) => (text === 'none' ? 'none' : parseRate(text)));
}
