import { createHash, randomBytes } from 'node:crypto';
import type { NewToken } from '@synod/jobs';

/** The prefix of every access token. It lets secret scanners recognize a leaked token in a repository or log. */
const PREFIX = 'synod_';
const ID_DIGITS = 12;

export type TokenDigest = Pick<NewToken, 'tokenId' | 'hash'>;

export function newSecret(): string {
  return PREFIX + randomBytes(32).toString('base64url');
}

/** Hashes a token's secret. The secret has 256 random bits and can't be guessed, so a fast, unsalted hash is enough. */
export function digestOf(secret: string): TokenDigest {
  const hash = createHash('sha256').update(secret).digest('hex');
  return { tokenId: hash.slice(0, ID_DIGITS), hash };
}

/** Returns a credential for a pod. It has the pod's name, and no token has a dot. */
export function newPodSecret(name: string): string {
  return `${newSecret()}.${name}`;
}

/** Returns the name of the pod whose credential this claims to be, or undefined for an access token. */
export function podNameIn(secret: string): string | undefined {
  return secret.split('.')[1];
}
