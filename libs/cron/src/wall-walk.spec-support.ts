/**
 * A naive reference implementation of cron scheduling, for comparison in tests. It steps through time minute by minute,
 * asks Intl for the local time, and matches the cron expression against that.
 */
export interface Shown {
  readonly atMs: number;
  readonly minute: number;
  readonly hour: number;
  readonly day: number;
  readonly month: number;
  readonly weekday: number;
  /** The local date and time, encoded as one number so that times can be compared. */
  readonly wallMs: number;
}

const MINUTE_MS = 60_000;

export function walk(timeZone: string, fromMs: number, toMs: number): Shown[] {
  const format = new Intl.DateTimeFormat('en-US', {
    timeZone,
    hourCycle: 'h23',
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
  });
  const shown: Shown[] = [];
  for (let atMs = fromMs; atMs < toMs; atMs += MINUTE_MS) {
    const parts = Object.fromEntries(format.formatToParts(atMs).map(({ type, value }) => [type, Number(value)]));
    const { year, month, day, hour, minute } = parts;
    const wallMs = Date.UTC(year ?? 0, (month ?? 1) - 1, day, hour, minute);
    shown.push(shownAt(atMs, wallMs));
  }
  return shown;
}

function shownAt(atMs: number, wallMs: number): Shown {
  const wall = new Date(wallMs);
  return {
    atMs,
    minute: wall.getUTCMinutes(),
    hour: wall.getUTCHours(),
    day: wall.getUTCDate(),
    month: wall.getUTCMonth() + 1,
    weekday: wall.getUTCDay(),
    wallMs,
  };
}

/** Matches a value against one field. Supports numbers, lists, ranges and steps, but not names. */
function has(field: string, value: number, minimum: number, maximum: number): boolean {
  return field.split(',').some((item) => {
    const [range = '', step = '1'] = item.split('/');
    const [from, to] = range === '*' ? [minimum, maximum] : range.split('-').map(Number);
    const last = to ?? from ?? 0;
    return value >= (from ?? 0) && value <= last && (value - (from ?? 0)) % Number(step) === 0;
  });
}

/**
 * Returns a function that tests whether a minute matches the cron expression. It uses a precomputed lookup table for
 * each field, because one test checks hundreds of thousands of minutes.
 */
function matcherOf(expression: string): (shown: Shown) => boolean {
  const fields = expression.split(' ') as [string, string, string, string, string];
  const table = (field: string, minimum: number, maximum: number): boolean[] =>
    Array.from({ length: maximum + 1 }, (_, value) => has(field, value, minimum, maximum));
  const minutes = table(fields[0], 0, 59);
  const hours = table(fields[1], 0, 23);
  const days = table(fields[2], 1, 31);
  const months = table(fields[3], 1, 12);
  const weekdays = table(fields[4], 0, 6);
  const bothDays = fields[2].startsWith('*') || fields[4].startsWith('*');
  return ({ minute, hour, day, month, weekday }) => {
    const isDay = bothDays ? days[day] && weekdays[weekday] : days[day] || weekdays[weekday];
    return (isDay && minutes[minute] && hours[hour] && months[month]) === true;
  };
}

/**
 * Returns the times at which Debian's cron(8) would run the expression, following the main loop of its cron.c
 * (3.0pl1-162). cron wakes every minute, and detects a clock change by comparing the local time with the last minute
 * that it handled. The first minute in `shown` is only the starting point and never runs. A minute with several runs is
 * listed once per run.
 */
export function debianTimes(expression: string, shown: readonly Shown[]): number[] {
  const isWildcard = /^\*|^\S+ \*/.test(expression);
  const matches = matcherOf(expression);
  const times: number[] = [];
  const minuteOf = ({ wallMs }: Shown): number => Math.floor(wallMs / MINUTE_MS);
  let virtual = minuteOf(shown[0] as Shown);
  for (const now of shown.slice(1)) {
    const find = (wallMinute: number, wild: boolean, fixed: boolean): void => {
      if (!(isWildcard ? wild : fixed)) return;
      if (matches(shownAt(now.atMs, wallMinute * MINUTE_MS))) times.push(now.atMs);
    };
    const running = minuteOf(now);
    const ahead = running - virtual;
    if (ahead >= 1 && ahead <= 5) {
      while (virtual < running) find((virtual += 1), true, true);
    } else if (ahead > 5 && ahead <= 180) {
      find(running, true, false);
      while (virtual < running) find((virtual += 1), false, true);
    } else if (ahead <= 0 && ahead > -180) {
      find(running, true, false);
    } else {
      virtual = running;
      find(running, true, true);
    }
  }
  return times;
}

/**
 * Returns the minutes in `shown` at which the cron expression is due. `rule` says how to treat times that a clock
 * change skips or repeats. The first minute is only the starting point and is never due.
 */
export function walkedTimes(expression: string, rule: 'skip' | 'once' | 'both', shown: readonly Shown[]): number[] {
  const matches = matcherOf(expression);
  const times: number[] = [];
  let latestWallMs = (shown[0] as Shown).wallMs;
  for (const minute of shown.slice(1)) {
    const isNew = minute.wallMs > latestWallMs;
    let isDue = matches(minute) && (isNew || rule === 'both');
    if (isNew && rule === 'once') {
      for (let wallMs = latestWallMs + MINUTE_MS; wallMs < minute.wallMs; wallMs += MINUTE_MS) {
        isDue ||= matches(shownAt(minute.atMs, wallMs));
      }
    }
    if (isDue) times.push(minute.atMs);
    latestWallMs = Math.max(latestWallMs, minute.wallMs);
  }
  return times;
}
