import type { RateLimit } from '@synod/client';
import { UsageError } from '@synod/config';
import { CronError } from '@synod/cron';
import { anyDelay, parseRate, parseTime } from '@synod/job-file';
import { flagParser } from './flags.js';
import { ownTimeZone } from './time-text.js';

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

/** Creates a commander parser for a rate limit. The value `none` means no limit. */
export function rateFlag(flag: string): (text: string) => RateLimit | 'none' {
  return flagParser(flag, (text) => (text === 'none' ? 'none' : parseRate(text)));
}
