import { count, flag, orUndefined, text, texts, word } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

export const accessMode = word('open', 'tokens');
/** `open`: whoever can connect may do everything. `tokens`: people and programs need one. */
export type AccessMode = ValueOf<typeof accessMode>;

const tokenRole = word('reader', 'submitter', 'worker', 'operator', 'admin');
export type TokenRole = ValueOf<typeof tokenRole>;

export const newToken = record({
  tokenId: text,
  /** For people; several tokens may have the same. */
  name: text,
  /** SHA-256 of the secret, which is kept nowhere. */
  hash: text,
  role: tokenRole,
  /** It counts for these alone; none: for all. */
  queues: texts,
  expiresAtMs: orUndefined(count),
});
export type NewToken = ValueOf<typeof newToken>;

export const tokenRecord = record({ ...newToken.fields, createdAtMs: count, createdBy: text, revoked: flag });
export type TokenRecord = ValueOf<typeof tokenRecord>;

export const commandCaller = record({
  /** The host that the request came from. */
  address: text,
  /** Empty without a token. */
  tokenId: text,
  /** It needs no token: it is a coordinator, or can write the directory of one. */
  trusted: flag,
});
/** Who asked for a command from outside. What the cluster does by itself has none. */
export type CommandCaller = ValueOf<typeof commandCaller>;

/** Tokens that have ended make room for new ones. */
export const MAX_TOKENS = 10_000;

export function tokenState({ revoked, expiresAtMs }: TokenRecord, nowMs: number): 'valid' | 'expired' | 'revoked' {
  if (revoked) return 'revoked';
  return expiresAtMs !== undefined && expiresAtMs <= nowMs ? 'expired' : 'valid';
}

export function coversQueue({ queues }: Pick<TokenRecord, 'queues'>, queue: string): boolean {
  return queues.length === 0 || queues.includes(queue);
}
