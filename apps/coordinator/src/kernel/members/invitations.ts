import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

/** Creates the key with which a group signs its join tokens. */
export function newInviteKey(): string {
  return randomBytes(24).toString('base64url');
}

/**
 * Creates a token that lets a new coordinator join the cluster. The token consists of its expiry time and a signature
 * made with `key`.
 */
export function invite(key: string, untilMs: number): string {
  const until = Math.ceil(untilMs / 1_000).toString(36);
  return `${until}.${signature(key, until)}`;
}

export type Admission = 'invited' | 'expired' | 'unknown';

export function admit(key: string | undefined, token: string, nowMs: number): Admission {
  const [until = '', signed = ''] = token.trim().split('.');
  if (key === undefined || !isSame(signed, signature(key, until))) return 'unknown';
  return Number.parseInt(until, 36) * 1_000 >= nowMs ? 'invited' : 'expired';
}

function signature(key: string, until: string): string {
  return createHmac('sha256', key).update(`join ${until}`).digest('base64url').slice(0, 24);
}

function isSame(given: string, right: string): boolean {
  return given.length === right.length && timingSafeEqual(Buffer.from(given), Buffer.from(right));
}
