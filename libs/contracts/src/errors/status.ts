import type { StatusDescription, StatusName } from '@synod/wire';

interface Extras {
  readonly metadata?: Readonly<Record<string, string>>;
  readonly violations?: StatusDescription['violations'];
  readonly retryAfterMs?: number;
}

/** Builds the status that the caller of a refused request receives. */
export function status(name: StatusName, reason: string, message: string, extras: Extras = {}): StatusDescription {
  const { metadata = {}, violations = [], retryAfterMs } = extras;
  return { status: name, reason, message, metadata, violations, retryAfterMs };
}

/** Rounds up, so that a small bundle or value isn't shown as 0 MiB. */
export function mebibytes(bytes: number): string {
  return `${Math.ceil((bytes / 2 ** 20) * 100) / 100} MiB`;
}
