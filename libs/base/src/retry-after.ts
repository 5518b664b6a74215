/**
 * Returns how long an HTTP response's `Retry-After`, which holds seconds or a date, asks to wait. Returns 0 for a date
 * in the past, and undefined if the header is absent or malformed. The header names must be in lower case.
 */
export function readRetryAfterMs(headers: Readonly<Record<string, string>>, nowMs: number): number | undefined {
  const { 'retry-after': value = '', date = '' } = headers;
  if (/^\d+(\.\d+)?$/.test(value)) return Math.ceil(Number(value) * 1_000);
  const untilMs = readDateMs(value);
  // A date refers to the server's clock, which may differ from this host's.
  return untilMs === undefined ? undefined : Math.max(0, untilMs - (readDateMs(date) ?? nowMs));
}

function readDateMs(text: string): number | undefined {
  // `Date.parse` alone would accept texts such as `-1`.
  if (!/\d\d:\d\d:\d\d/.test(text)) return undefined;
  // HTTP's obsolete asctime format ends with the year, and means GMT without saying so.
  const timeMs = Date.parse(/ \d{4}$/.test(text) ? `${text} GMT` : text);
  return Number.isNaN(timeMs) ? undefined : timeMs;
}
