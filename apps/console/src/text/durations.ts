import { decodeDuration, formatDuration } from '@synod/config/duration';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** Formats a duration approximately, for example `340 ms`, `2.5 s`, `3 min` or `5 h 10 min`. */
export function roughly(durationMs: number | string): string {
  const ms = Math.max(0, Math.round(Number(durationMs)));
  if (ms < 1_000) return `${ms} ms`;
  if (ms < 10_000) return `${Math.floor(ms / 100) / 10} s`;
  if (ms < 2 * MINUTE_MS) return `${Math.floor(ms / 1_000)} s`;
  const minutes = Math.floor(ms / MINUTE_MS);
  if (ms < HOUR_MS) return `${minutes} min`;
  if (ms >= 2 * DAY_MS) return `${Math.floor(ms / DAY_MS)} days`;
  return `${Math.floor(minutes / 60)} h${minutes % 60 === 0 || ms >= 10 * HOUR_MS ? '' : ` ${minutes % 60} min`}`;
}

/** Formats a duration as in job files, using the largest unit that divides it evenly, for example `90s`. */
export function exactly(durationMs: number | string): string {
  return formatDuration(Number(durationMs));
}

/** Formats a duration for a form field. Zero or undefined gives an empty string. */
export function durationField(durationMs: number | string | undefined): string {
  return Number(durationMs ?? 0) === 0 ? '' : exactly(durationMs ?? 0);
}

/**
 * Parses a duration such as `1h30m` to milliseconds. Returns undefined for empty text.
 * @throws Error if the text is invalid. Its message names `field`.
 */
export function parseDuration(text: string, field: string): number | undefined {
  if (text.trim() === '') return undefined;
  const durationMs = decodeDuration(text);
  if (typeof durationMs !== 'number') throw new Error(`${field} needs a duration such as 30s, 15m or 1h30m.`);
  return durationMs;
}
