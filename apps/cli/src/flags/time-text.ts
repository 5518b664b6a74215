import { realpathSync } from 'node:fs';
import { UsageError } from '@synod/config';
import { CronError, momentsAt } from '@synod/cron';

/** Returns the name of this machine's time zone. @throws UsageError if `TZ` is set but doesn't name a known zone */
export function ownTimeZone(env: Readonly<Record<string, string | undefined>> = process.env): string {
  const { TZ } = env;
  if (TZ === undefined) return Intl.DateTimeFormat().resolvedOptions().timeZone;
  const place = TZ.replace(/^:/, '');
  const name = place === '' ? 'UTC' : place.startsWith('/') ? nameOfFile(place) : place;
  try {
    momentsAt(0, name);
    return name;
  } catch (error) {
    if (!(error instanceof CronError)) throw error;
    const advice = 'set it to a name such as Europe/Berlin, or give --time-zone';
    throw new UsageError(
      { code: 'invalidValue', option: 'TZ' },
      `TZ is ${JSON.stringify(TZ)}, which is no name of a zone: ${advice}`,
    );
  }
}

/** Derives a zone name from a path, following links: /etc/localtime may point to /usr/share/zoneinfo/Europe/Berlin. */
function nameOfFile(path: string): string {
  try {
    return realpathSync(path).replace(/^.*\/zoneinfo\//, '');
  } catch {
    return path;
  }
}
