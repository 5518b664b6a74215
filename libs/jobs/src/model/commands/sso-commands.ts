import { added, count, only, text } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { since } from '../../record-declarations/since.js';
import { SSO_LEVEL } from '../records/feature-levels.js';
import { ssoProvider } from '../records/cluster/sso.js';
import { newToken, signIn, ssoUsers } from '../records/cluster/tokens.js';

const setSso = record({ type: only('setSso'), providers: list(ssoProvider) });
/** Replaces all providers of single sign-on. */
export type SetSso = ValueOf<typeof setSso>;

const startSession = record({ type: only('startSession'), token: newToken, signIn, for: added(ssoUsers, 'for') });
/** Creates a token for a person or program whose identity the proposing coordinator has verified. */
export type StartSession = ValueOf<typeof startSession>;

const renewSession = record({ type: only('renewSession'), tokenId: text, signIn, expiresAtMs: count });
/** Extends a session. The proposing coordinator has verified its secret, and the identity in `signIn`. */
export type RenewSession = ValueOf<typeof renewSession>;

const revokeSessions = record({
  type: only('revokeSessions'),
  /** A subject, or the name of a session. */
  user: text,
  /** Empty for all providers. */
  provider: text,
});
export type RevokeSessions = ValueOf<typeof revokeSessions>;

export const SSO_COMMANDS = {
  setSso: since(SSO_LEVEL, setSso),
  startSession: since(SSO_LEVEL, startSession),
  renewSession: since(SSO_LEVEL, renewSession),
  revokeSessions: since(SSO_LEVEL, revokeSessions),
};
