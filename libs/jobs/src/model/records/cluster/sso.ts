import { added, count, flag, labels, text, texts } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { ssoUsers, tokenRole } from './tokens.js';
import type { SsoUsers } from './tokens.js';

export const ssoRule = record({
  claims: labels,
  role: tokenRole,
  /** The queues that sessions are limited to. Empty means all queues. */
  queues: texts,
  ttlMs: count,
});
/** Gives a role to the identity tokens that have all of its claims. */
export type SsoRule = ValueOf<typeof ssoRule>;

const providerFields = {
  name: text,
  issuer: text,
  audience: text,
  rules: list(ssoRule),
  clientSecret: text,
  scopes: texts,
  ca: text,
  jwksUri: text,
  jwks: text,
  inCluster: flag,
};

export const ssoProvider = record({ ...providerFields, for: added(ssoUsers, 'for') });
/** An OpenID Connect provider, as `SsoProvider` in the protos describes it. Only coordinators ever call it. */
export type SsoProvider = ValueOf<typeof ssoProvider>;

const ssoProviderRecord = record({
  ...providerFields,
  /** The id of each rule. A rule keeps its id for as long as it would decide its sessions in the same way. */
  ruleIds: list(count),
  for: ssoProvider.fields.for,
});
export type SsoProviderRecord = ValueOf<typeof ssoProviderRecord>;

export const ssoSettings = record({ providers: list(ssoProviderRecord), lastRuleId: count });
export type SsoSettings = ValueOf<typeof ssoSettings>;

/** Whether a provider's `for` allows a way of signing in. Either may be unset, which excludes nothing. */
export function servesUsers(provider: SsoProvider, users: SsoUsers | undefined): boolean {
  return provider.for === undefined || users === undefined || provider.for === users;
}

/** The most sessions that the cluster stores. They don't count against `MAX_TOKENS`. */
export const MAX_SESSIONS = 20_000;

/** The most sessions of one person or program. The replicas of a service share a subject, and each has a session. */
export const MAX_SESSIONS_PER_SUBJECT = 1_000;

/** How long an expired session is kept at least, while there is room, so that it can be renewed after an outage. */
export const KEEP_EXPIRED_SESSION_MS = 86_400_000;
