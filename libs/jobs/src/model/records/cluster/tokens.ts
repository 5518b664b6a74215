import { added, count, flag, only, orUndefined, text, texts, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { since, sinceWords } from '../../../record-declarations/since.js';
import { SSO_USERS_LEVEL } from '../feature-levels.js';

export const accessMode = word('open', 'tokens');
/** With `open`, anyone who can connect may do everything. With `tokens`, users and programs need an access token. */
export type AccessMode = ValueOf<typeof accessMode>;

export const tokenRole = sinceWords(
  { runner: 10 },
  word('reader', 'submitter', 'worker', 'operator', 'admin', 'runner'),
);
export type TokenRole = ValueOf<typeof tokenRole>;

export const newToken = record({
  tokenId: text,
  /** A display name, which need not be unique. */
  name: text,
  /** SHA-256 of the token's secret. The secret itself is never stored. */
  hash: text,
  role: tokenRole,
  /** The queues that the token is limited to. Empty means all queues. */
  queues: texts,
  expiresAtMs: orUndefined(count),
});
export type NewToken = ValueOf<typeof newToken>;

export const signIn = record({
  provider: text,
  issuer: text,
  subject: text,
  /** The rule that has given the session its role. */
  ruleId: count,
  /** Set if an earlier rule might have matched too, because a claim was unknown. */
  hadUnknownClaim: added(since(SSO_USERS_LEVEL, only(true)), 'hadUnknownClaim'),
});
/** The person or program that a session belongs to, identified by the issuer and subject of its identity token. */
export type SignIn = ValueOf<typeof signIn>;

export const ssoUsers = since(SSO_USERS_LEVEL, word('people', 'programs'));
/** People sign in with a browser or by the device flow, and programs by the exchange of an identity token. */
export type SsoUsers = ValueOf<typeof ssoUsers>;

export const tokenRecord = record({
  ...newToken.fields,
  createdAtMs: count,
  createdBy: text,
  revoked: flag,
  /** Set if the token is a session of single sign-on. */
  signIn: added(signIn, 'signIn'),
  /** The way in which a session was started. Sessions from before feature level 17 don't record it. */
  for: added(ssoUsers, 'for'),
});
export type TokenRecord = ValueOf<typeof tokenRecord>;

export const commandCaller = record({
  /** The host that the request came from. */
  address: text,
  /** The id of the caller's access token. Empty if the caller presented none. */
  tokenId: text,
  /** True if the caller needs no token, because it is a coordinator or can write to a coordinator's data directory. */
  trusted: flag,
  /** Set if the caller has no certificate, and so needs a valid token even in an open cluster. From feature level 16. */
  needsToken: added(only(true), 'needsToken'),
});
/**
 * Who sent a command: a user or program outside the cluster. Commands that the cluster issues itself have no caller.
 */
export type CommandCaller = ValueOf<typeof commandCaller>;

/**
 * The most access tokens that the cluster stores. At the limit, an expired or revoked token is dropped to make room for
 * a new one.
 */
export const MAX_TOKENS = 10_000;

export function tokenState({ revoked, expiresAtMs }: TokenRecord, nowMs: number): 'valid' | 'expired' | 'revoked' {
  if (revoked) return 'revoked';
  return expiresAtMs !== undefined && expiresAtMs <= nowMs ? 'expired' : 'valid';
}

/** Returns a key that is equal for the sessions of one person or program. An issuer contains no spaces. */
export function userKeyOf({ issuer, subject }: SignIn): string {
  return `${issuer} ${subject}`;
}

export function coversQueue({ queues }: Pick<TokenRecord, 'queues'>, queue: string): boolean {
  return queues.length === 0 || queues.includes(queue);
}
