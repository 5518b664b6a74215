import { MAX_TOKENS, tokenState } from '../../model/records/cluster/tokens.js';
import type { CommandEnvelope, CreateToken, RevokeToken, SetAccess } from '../../model/commands/commands.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';

export function setAccess({ access }: JobsState, { mode, unlessSet }: SetAccess): StoredReply {
  const changed = unlessSet ? access.mode === undefined : access.mode !== mode;
  if (changed) access.setMode(mode);
  return { type: 'accessChanged', changed };
}

export function createToken(
  { access, timeMs }: JobsState,
  { token }: CreateToken,
  { principal, stampMs }: CommandEnvelope,
): StoredReply {
  if (access.token(token.tokenId) !== undefined) return { type: 'accessChanged', changed: false };
  if (access.tokenCount >= MAX_TOKENS) {
    const ended = access.tokens().find((it) => tokenState(it, timeMs) !== 'valid');
    if (ended === undefined) return { type: 'refused', refusal: { code: 'tooManyTokens', limit: MAX_TOKENS } };
    access.dropToken(ended.tokenId);
  }
  access.setToken({ ...token, createdAtMs: stampMs, createdBy: principal, revoked: false });
  return { type: 'accessChanged', changed: true };
}

/** Revokes a token but keeps its record, so that a caller who still presents the token can be identified. */
export function revokeToken({ access }: JobsState, { tokenId }: RevokeToken): StoredReply {
  const token = access.token(tokenId);
  if (token === undefined) return { type: 'refused', refusal: { code: 'tokenUnknown', tokenId } };
  if (!token.revoked) access.setToken({ ...token, revoked: true });
  return { type: 'accessChanged', changed: !token.revoked };
}
