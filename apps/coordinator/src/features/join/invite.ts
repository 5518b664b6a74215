import { isIdentityName, MAX_JOIN_TOKEN_USES, PROCESS_ROLES } from '@synod/base';
import type { Clock } from '@synod/base';
import { apiError, invalidArgument, isUnanswered, RpcError } from '@synod/rpc';
import type { WireInviteMemberRequest } from '@synod/wire';
import type { Signer } from './signer.js';
import type { Grant } from './join-token-store.js';

interface Invitation {
  readonly token: string;
  readonly expiresAtMs: string;
}

export interface InviteModules {
  readonly clock: Pick<Clock, 'wallMs'>;
  /**
   * Issues join tokens that can be exchanged for TLS certificates. Undefined if this coordinator lacks the certificate
   * authority's key (`--tls-ca-key`).
   */
  readonly signer: Pick<Signer, 'invite'> | undefined;
  /** Asks the leader for a token that admits a new coordinator to the group. */
  readonly inviteToGroup: () => Promise<Invitation>;
  /** The other coordinators to ask if this coordinator doesn't have the CA key. */
  readonly others: readonly string[];
  readonly ask: (other: string) => Promise<Invitation>;
}

const DEFAULT_TTL_MS = 3_600_000;
const MAX_TTL_MS = 7 * 24 * 3_600_000;
const NO_KEY = 'NO_AUTHORITY_KEY';

/** Returns the expiry time of a join token that is issued now. */
export function joinTokenExpiryMs(request: Pick<WireInviteMemberRequest, 'ttlMs'>, nowMs: number): number {
  const ttlMs = Number(request.ttlMs) || DEFAULT_TTL_MS;
  if (ttlMs > MAX_TTL_MS) throw invalidArgument([{ field: 'ttl_ms', description: 'a week at most' }]);
  return nowMs + ttlMs;
}

export function wantsCertificate({ role, name, uses }: WireInviteMemberRequest): boolean {
  return role !== '' || name !== '' || uses !== 0;
}

/**
 * Issues a join token that can be exchanged for a TLS certificate. That requires the certificate authority's key. If
 * this coordinator lacks the key, it asks the other coordinators in turn to issue the token.
 */
export async function inviteWithCertificate(
  modules: InviteModules,
  request: WireInviteMemberRequest,
): Promise<Invitation> {
  const grant = grantOf(request, modules.clock.wallMs());
  if (modules.signer === undefined) return askOthers(modules);
  const invitation = grant.role === 'coordinator' ? (await modules.inviteToGroup()).token : '';
  return { token: await modules.signer.invite(grant, invitation), expiresAtMs: String(grant.expiresAtMs) };
}

function grantOf(request: WireInviteMemberRequest, nowMs: number): Grant {
  const { name, uses } = request;
  const role = PROCESS_ROLES.find((it) => it === request.role);
  if (role === undefined) throw invalidArgument([{ field: 'role', description: `one of ${PROCESS_ROLES.join(', ')}` }]);
  if (name !== '' && !isIdentityName({ role, name }))
    throw invalidArgument([{ field: 'name', description: 'up to 128 letters, digits, dots, dashes and underscores' }]);
  if (uses > MAX_JOIN_TOKEN_USES)
    throw invalidArgument([{ field: 'uses', description: `${MAX_JOIN_TOKEN_USES} at most` }]);
  return { role, name, uses: uses || 1, expiresAtMs: joinTokenExpiryMs(request, nowMs) };
}

async function askOthers({ others, ask }: InviteModules): Promise<Invitation> {
  const unreachable: string[] = [];
  for (const other of others) {
    try {
      return await ask(other);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      if (error.reason === NO_KEY || error.reason === 'NOT_LEADER') continue;
      if (!isUnanswered(error)) throw error;
      unreachable.push(other);
    }
  }
  const who =
    unreachable.length === 0
      ? 'No coordinator'
      : `${unreachable.join(', ')} can't be reached, and no other coordinator`;
  const message = `${who} has the authority's key: start one with --tls-ca-key, or create the certificate with \`synod tls issue\`.`;
  throw apiError(NO_KEY, message);
}
