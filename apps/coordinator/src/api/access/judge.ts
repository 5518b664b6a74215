import type { Identity } from '@synod/base';
import { tokenState } from '@synod/jobs';
import type { SignIn, TokenRecord } from '@synod/jobs';
import type { ErrorCodeWith } from '@synod/wire';
import type { Permission } from './permissions.js';

/** The credentials that a caller presented. */
export interface Credentials {
  readonly identity: Identity | undefined;
  readonly hasClusterKey: boolean;
  readonly presentsToken: boolean;
  /**
   * The stored record of the caller's access token. Undefined if the caller presented no token, or one that the cluster
   * doesn't know.
   */
  readonly token: TokenRecord | undefined;
  /** The name of the pod whose valid credential the caller presented in place of a token. */
  readonly pod?: string | undefined;
}

/**
 * Why a call is denied. This is a plain object, because creating an Error is slow and many denials are never thrown. A
 * cluster that doesn't require tokens still computes denials, only to report which calls it would refuse.
 */
export interface Denial {
  readonly reason: ErrorCodeWith<'UNAUTHENTICATED' | 'PERMISSION_DENIED'>;
  readonly message: string;
}

const TOKEN_MISSING = unauthenticated(
  'TOKEN_MISSING',
  'This cluster needs a token: provide it with `synod login`, SYNOD_TOKEN or the header Authorization: Bearer. If you started it with npm start or synod dev, `synod token print` prints yours. Otherwise, create the first token on the host of a coordinator: synod token bootstrap --data DIR',
);
const TOKEN_INVALID = unauthenticated(
  'TOKEN_INVALID',
  'This cluster doesn’t know this token: check that it is complete and belongs to this cluster. SYNOD_TOKEN or `synod login` may still have that of another. If you started this one with npm start or synod dev, `synod token print` prints its token.',
);
const UNIDENTIFIED = unauthenticated(
  'UNIDENTIFIED',
  'Processes of this cluster need a certificate that names them, or the cluster key (--cluster-key-file). A handler worker may use a token with the role worker instead, or in a local cluster that of `synod token print`.',
);

/**
 * Whether the caller is one of Synod's own processes (such as an agent) of a kind that may call this method. Always
 * false if the caller presents a token, because then only the token's permissions count.
 */
export function isProcessFor(
  { processes = [] }: Permission,
  { identity, hasClusterKey, presentsToken }: Credentials,
): boolean {
  if (presentsToken) return false;
  return identity === undefined ? hasClusterKey && processes.length > 0 : processes.includes(identity.role);
}

/** Returns why a cluster that requires tokens denies this call, or undefined if the call is allowed. */
export function judge(permission: Permission, credentials: Credentials, nowMs: number): Denial | undefined {
  if (permission.public || isProcessFor(permission, credentials)) return undefined;
  const { token, presentsToken, identity, pod } = credentials;
  if (pod !== undefined) return permission.forPods ? undefined : wrongRole(permission, 'pod');
  if (!presentsToken && permission.inner)
    return identity === undefined ? UNIDENTIFIED : wrongRole(permission, identity.role);
  if (token === undefined) return presentsToken ? TOKEN_INVALID : TOKEN_MISSING;
  const state = tokenState(token, nowMs);
  if (state !== 'valid') {
    const advice = token.signIn ? 'sign in again, as with `synod login --sso`' : 'ask an admin for another';
    return unauthenticated(
      state === 'revoked' ? 'TOKEN_REVOKED' : 'TOKEN_EXPIRED',
      `The ${describe(token)} ${state === 'revoked' ? 'was revoked' : 'has expired'}: ${advice}.`,
    );
  }
  if (!permission.roles.includes(token.role)) return wrongRole(permission, token.role);
  if (token.queues.length === 0 || permission.byQueue) return undefined;
  return {
    reason: 'WRONG_QUEUE',
    message: `This needs a token for all queues, and the ${describe(token)} is for ${token.queues.join(', ')}.`,
  };
}

/** The name of a token's holder in job records and the audit log. */
export function tokenName({ name, tokenId, signIn }: TokenRecord): string {
  return signIn ? userName(name, signIn) : `token ${name} (${tokenId})`;
}

/** The name of whoever has signed in. It is the same for all their sessions, and has the subject, which they can't choose. */
export function userName(name: string, { provider, subject }: SignIn): string {
  return name === subject ? `user ${subject} (${provider})` : `user ${name} (${provider} ${subject})`;
}

function describe(token: TokenRecord): string {
  return token.signIn ? `session of ${tokenName(token)}` : tokenName(token);
}

function unauthenticated(reason: ErrorCodeWith<'UNAUTHENTICATED'>, message: string): Denial {
  return { reason, message };
}

function wrongRole({ roles, inner, processes = [] }: Permission, role: string): Denial {
  const wanted = [...(inner ? processes : []), ...roles].join(' or ');
  return {
    reason: 'WRONG_ROLE',
    message: `This is for the role ${wanted}, and the caller has the role ${role}.`,
  };
}
