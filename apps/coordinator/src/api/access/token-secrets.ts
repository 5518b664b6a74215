import { createHash, randomBytes } from 'node:crypto';
import type { NewToken } from '@synod/jobs';

/** Scanners of repositories and logs can know a token by it. */
const PREFIX = 'synod_';
const ID_DIGITS = 12;

export type TokenDigest = Pick<NewToken, 'tokenId' | 'hash'>;

export function newSecret(): string {
  return PREFIX + randomBytes(32).toString('base64url');
}

/** Nobody guesses 256 random bits, so a quick hash without salt will do. */
export function digestOf(secret: string): TokenDigest {
  const hash = createHash('sha256').update(secret).digest('hex');
  return { tokenId: hash.slice(0, ID_DIGITS), hash };
}
