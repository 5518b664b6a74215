import { mayActAs } from '@synod/base';
import type { ProcessRole } from '@synod/base';
import type { CallContext } from './call-context.js';
import { clusterKeyIn } from './cluster-key.js';
import { rpcError, RpcSetupError } from './rpc-error.js';
import { usesTls } from './security.js';
import type { RpcSecurity } from './security.js';
import { tlsFilesOf } from './tls-files.js';

/** A check that runs before a call's handler. It refuses the call by throwing or rejecting with a status. */
export type CallGuard = (call: CallContext) => void | Promise<void>;

/**
 * Creates a check that admits only callers with one of these roles. A caller whose certificate states another role is
 * always refused. A caller with neither a role nor the cluster key is refused if this server has a cluster key or a
 * role in its own certificate, unless `allowUnidentified` is set.
 */
export function onlyFor(roles: readonly ProcessRole[], security: RpcSecurity): (call: CallContext) => void {
  const key = clusterKeyIn(security);
  // If this server's certificate states a role, callers must identify themselves too. This is decided once, at startup.
  // Otherwise a certificate renewal that adds a role would suddenly lock out the peers that have no role yet.
  const isNamed = usesTls(security) && tlsFilesOf(security).material.own?.identity !== undefined;
  const wanted = roles.join(' or ');
  return ({ identity, metadata }) => {
    if (identity !== undefined) {
      if (roles.includes(identity.role)) return;
      const message = `This is for the role ${wanted}, and the caller's certificate is that of the ${identity.role} ${JSON.stringify(identity.name)}.`;
      throw rpcError('PERMISSION_DENIED', 'WRONG_ROLE', message);
    }
    if (key?.matches(metadata) === true || security.allowUnidentified === true) return;
    if (key === undefined && !isNamed) return;
    const way =
      key === undefined
        ? 'a certificate that names it (synod tls issue makes them)'
        : 'the cluster key (--cluster-key-file)';
    throw rpcError('UNAUTHENTICATED', 'UNIDENTIFIED', `This is for the role ${wanted}: the caller needs ${way}.`);
  };
}

/**
 * Throws `tlsForAnother` if this process's certificate was issued for another role or name. Failing here is clearer
 * than being refused by every peer later. Omit `name` to accept any name.
 */
export function checkOwnIdentity(security: RpcSecurity, role: ProcessRole, name?: string): void {
  const own = usesTls(security) ? tlsFilesOf(security).material.own : undefined;
  if (own?.identity === undefined) return;
  const { identity, file } = own;
  if (identity.role === role && (name === undefined || mayActAs(identity, name))) return;
  throw new RpcSetupError(
    { code: 'tlsForAnother', path: file },
    `The certificate "${file}" is that of the ${identity.role} ${JSON.stringify(identity.name)}, and this is the ${role} ${name ?? ''}: give it its own.`,
  );
}

/** Refuses a caller whose claimed name doesn't match its certificate. A caller without an identity may use any name. */
export function checkCallerName(name: string, { identity }: Pick<CallContext, 'identity'>): void {
  if (identity === undefined || mayActAs(identity, name)) return;
  const message = `The caller says it is ${JSON.stringify(name)}, and its certificate is that of the ${identity.role} ${JSON.stringify(identity.name)}.`;
  throw rpcError('PERMISSION_DENIED', 'OTHER_NAME', message);
}
