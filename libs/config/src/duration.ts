const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** The duration units, longest first. The first name of each is used for formatting. */
const UNITS: readonly (readonly [unitMs: number, names: readonly string[]])[] = [
  [7 * DAY_MS, ['w', 'wk', 'week', 'weeks']],
  [DAY_MS, ['d', 'day', 'days']],
  [HOUR_MS, ['h', 'hr', 'hrs', 'hour', 'hours']],
  [MINUTE_MS, ['m', 'min', 'mins', 'minute', 'minutes']],
  [SECOND_MS, ['s', 'sec', 'secs', 'second', 'seconds']],
  [1, ['ms', 'msec', 'millisecond', 'milliseconds']],
];

/** Matches one number with its unit. A duration such as `1h30m` has several. */
const PART = /(\d{1,15})(?:\.(\d{1,9}))?\s*([a-z]+)\s*/iy;

/**
 * Converts `500ms`, `10s`, `5min`, `1h30m`, `1.5h`, `7d` or `1w` to milliseconds. Invalid input is returned as a
 * string, for the schema to reject. A number without a unit is invalid, except 0, because it could mean seconds or
 * milliseconds.
 */
export function decodeDuration(written: unknown): unknown {
  const text = String(written).trim();
  if (text === '0') return 0;
  let totalMs = 0;
  let shorterThanMs = Infinity;
  PART.lastIndex = 0;
  for (let end = 0; end < text.length; end = PART.lastIndex) {
    const [, whole = '', fraction = '', name = ''] = PART.exec(text) ?? [];
    const unitMs = unitOf(name);
    const partMs = (Number(whole + fraction) * (unitMs ?? NaN)) / 10 ** fraction.length;
    // Units must descend: `30m1h` is more likely a typo than 90 minutes.
    if (unitMs === undefined || unitMs >= shorterThanMs || !Number.isInteger(partMs)) return text;
    totalMs += partMs;
    shorterThanMs = unitMs;
  }
  return text === '' ? text : totalMs;
}

/**
 * Returns the milliseconds in a unit such as `min`. A capital `M` is refused, because some programs read it as months.
 */
export function unitOf(name: string): number | undefined {
  if (name === 'M') return undefined;
  return UNITS.find(([, names]) => names.includes(name.toLowerCase()))?.[0];
}

/** Returns the error hint for a number without a unit, or undefined for any other input. */
export function missingUnit(written: unknown): string | undefined {
  const number = String(written).trim();
  return /^[1-9]\d*$/.test(number) ? `say the unit: ${number}s or ${number}ms` : undefined;
}

/** Formats a duration such as `10s`, in the largest unit (up to days) that divides it evenly. */
export function formatDuration(durationMs: number): string {
  const [unitMs, [name]] = UNITS.slice(1).find(([size]) => durationMs > 0 && durationMs % size === 0) ?? [1, ['ms']];
  return `${durationMs / unitMs}${name ?? ''}`;
}
