import type { CommandEnvelope } from '../../model/commands/commands.js';
import type { CommandRefusal, StoredReply } from '../../model/commands/replies.js';
import type { RenewSession, RevokeSessions, StartSession } from '../../model/commands/sso-commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import {
  KEEP_EXPIRED_SESSION_MS,
  MAX_SESSIONS,
  MAX_SESSIONS_PER_SUBJECT,
  servesUsers,
} from '../../model/records/cluster/sso.js';
import { signIn as signInRecord, tokenState } from '../../model/records/cluster/tokens.js';
import type { SignIn, TokenRecord } from '../../model/records/cluster/tokens.js';
import { SSO_USERS_LEVEL } from '../../model/records/feature-levels.js';
import { byAge } from '../../model/tables/access-table.js';
import { sessionsOfUser } from './sessions-of-user.js';

export function startSession(
  state: JobsState,
  { token, signIn, for: users }: StartSession,
  { principal, stampMs }: CommandEnvelope,
): StoredReply {
  const { access } = state;
  if (access.token(token.tokenId) !== undefined) return { type: 'accessChanged', changed: false };
  const provider = access.sso.providers.find(({ ruleIds }) => ruleIds.includes(signIn.ruleId));
  if (provider === undefined || !servesUsers(provider, users)) {
    return { type: 'refused', refusal: { code: 'ssoRuleChanged' } };
  }
  // The state's time stands still while a restored cluster is held, but sessions go on expiring.
  const refusal = makeRoom(state, signIn, Math.max(state.timeMs, stampMs));
  if (refusal !== undefined) return { type: 'refused', refusal };
  const session = { ...token, createdAtMs: stampMs, createdBy: principal, revoked: false, signIn };
  access.setToken(users === undefined ? session : { ...session, for: users });
  return { type: 'accessChanged', changed: true };
}

/** Only expired and revoked sessions make room, because the cluster can't know which valid ones are in use. */
function makeRoom(state: JobsState, signIn: SignIn, nowMs: number): CommandRefusal | undefined {
  const { access } = state;
  for (const { tokenId, expiresAtMs = Infinity } of access.sessionsOf(signIn)) {
    if (expiresAtMs + KEEP_EXPIRED_SESSION_MS <= nowMs) access.dropToken(tokenId);
  }
  const own = access.sessionsOf(signIn);
  if (own.length >= MAX_SESSIONS_PER_SUBJECT && !dropOldestEnded(state, own, nowMs)) {
    return { code: 'tooManySessions', limit: MAX_SESSIONS_PER_SUBJECT, perSubject: true };
  }
  if (access.sessionCount >= MAX_SESSIONS && !dropOldestEnded(state, access.sessions(), nowMs)) {
    return { code: 'tooManySessions', limit: MAX_SESSIONS, perSubject: false };
  }
  return undefined;
}

/** Returns false if all of the sessions are valid. */
function dropOldestEnded({ access }: JobsState, sessions: readonly TokenRecord[], nowMs: number): boolean {
  const ended = sessions.filter((session) => tokenState(session, nowMs) !== 'valid');
  if (ended.length === 0) return false;
  access.dropToken(ended.reduce((oldest, session) => (byAge(session, oldest) < 0 ? session : oldest)).tokenId);
  return true;
}

/** An expired session can be renewed, but a revoked one can't. A renewal that arrives late shortens nothing. */
export function renewSession({ access }: JobsState, { tokenId, signIn, expiresAtMs }: RenewSession): StoredReply {
  const session = access.token(tokenId);
  if (session?.signIn === undefined || session.revoked || !signInRecord.equal(session.signIn, signIn)) {
    return { type: 'refused', refusal: { code: 'sessionEnded' } };
  }
  access.setToken({ ...session, expiresAtMs: Math.max(expiresAtMs, session.expiresAtMs ?? 0) });
  return { type: 'accessChanged', changed: true };
}

export function revokeSessions(state: JobsState, command: RevokeSessions): StoredReply {
  const select = state.featureLevel < SSO_USERS_LEVEL ? sessionsNamedExactly : sessionsOfUser;
  const sessions = select(state.access.sessions(), command);
  if (sessions.length === 0) return { type: 'refused', refusal: { code: 'sessionsUnknown' } };
  return endSessions(state, sessions);
}

function sessionsNamedExactly(sessions: readonly TokenRecord[], { user, provider }: RevokeSessions): TokenRecord[] {
  return sessions.filter(
    ({ name, signIn }) => (name === user || signIn?.subject === user) && [signIn?.provider, ''].includes(provider),
  );
}

/** Revokes sessions, including expired ones, which could otherwise be renewed. The reply counts the valid ones. */
export function endSessions({ access, timeMs }: JobsState, sessions: readonly TokenRecord[]): StoredReply {
  const count = sessions.filter((session) => tokenState(session, timeMs) === 'valid').length;
  for (const session of sessions) if (!session.revoked) access.setToken({ ...session, revoked: true });
  return { type: 'sessionsEnded', count };
}
