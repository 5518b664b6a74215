import { option, unitOf, UsageError } from '@synod/config';
import { CronError } from '@synod/cron';
import { DELAY_MAX_MS } from '@synod/wire';
import type { RateLimit } from '@synod/client';
import { flagParser, InvalidValue } from './flags.js';
import { ownTimeZone, parseTime } from './time-text.js';

/** Validates a duration that is used as a delay or a maximum wait. */
export const anyDelay = option.durationMs({ summary: '', minMs: 0, maxMs: DELAY_MAX_MS });

/** Creates a commander parser for a time. A time without an offset is read in this machine's time zone. */
export function timeFlag(flag: string): (text: string) => number {
  return flagParser(flag, (text) => parseTime(text, ownTimeZone));
}

/** Like {@link timeFlag}, but reads a time without an offset in the given time zone. */
export function zonedTimeFlag(flag: string, timeZone: string): (text: string) => number {
  return flagParser(flag, (text) => {
    try {
      return parseTime(text, () => timeZone);
    } catch (error) {
      if (!(error instanceof CronError)) throw error;
      throw new UsageError({ code: 'invalidValue', option: '--time-zone' }, `--time-zone: ${error.message}`);
    }
  });
}

/** Creates a commander parser for a time whose zone is not known yet. It checks the form, and returns the text. */
export function timeTextFlag(flag: string): (text: string) => string {
  return (text) => {
    zonedTimeFlag(flag, 'UTC')(text);
    return text;
  };
}

/** Like {@link timeFlag}, but also accepts a duration into the past: `2h` is two hours ago. */
export function pastTimeFlag(flag: string): (text: string) => number {
  return timeOrSpanFlag(flag, -1);
}

/** Like {@link timeFlag}, but also accepts a duration into the future: `2h` is two hours from now. */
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

/** Parses a rate limit: `100/min`, `10/1s`, or `10/1s/20` with a burst. @throws InvalidValue */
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

/** Creates a commander parser for a rate limit. The value `none` means no limit. */
export function rateFlag(flag: string): (text: string) => RateLimit | 'none' {
  return flagParser(flag, (text) => (text === 'none' ? 'none' : parseRate(text)));
}
