import { mayBe } from '@synod/base';
import type { ProcessRole } from '@synod/base';
import type { CallContext } from './call-context.js';
import { clusterKeyIn } from './cluster-key.js';
import { rpcError, RpcSetupError } from './rpc-error.js';
import { usesTls } from './security.js';
import type { RpcSecurity } from './security.js';
import { tlsFilesOf } from './tls-files.js';

/** What a call has to pass before its handler sees it: throws the status that refuses it, at once or later. */
export type Guard = (call: CallContext) => void | Promise<void>;

/**
 * Lets processes of these roles in. A server that can say who it is, by its certificate or by a cluster key, wants the same of its callers; any other
 * takes callers without either, as there is nothing to know them by. A certificate of another role is refused by both.
 */
export function onlyFor(roles: readonly ProcessRole[], security: RpcSecurity): (call: CallContext) => void {
  const key = clusterKeyIn(security);
  // As it is now: a renewed certificate that names a role, where the old one didn't, may come before those of the others.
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
 * A process that starts with the certificate of another would be refused everywhere, and not know why. Throws `tlsForAnother`. `name`: undefined when
 * any will do.
 */
export function checkOwnIdentity(security: RpcSecurity, role: ProcessRole, name?: string): void {
  const own = usesTls(security) ? tlsFilesOf(security).material.own : undefined;
  if (own?.identity === undefined) return;
  const { identity, file } = own;
  if (identity.role === role && (name === undefined || mayBe(identity, name))) return;
  throw new RpcSetupError(
    { code: 'tlsForAnother', path: file },
    `The certificate "${file}" is that of the ${identity.role} ${JSON.stringify(identity.name)}, and this is the ${role} ${name ?? ''}: give it its own.`,
  );
}

/** Refuses a caller that speaks as somebody else than its certificate says. One without a name there may speak as anybody. */
export function checkSpeaksAs(name: string, { identity }: Pick<CallContext, 'identity'>): void {
  if (identity === undefined || mayBe(identity, name)) return;
  const message = `The caller says it is ${JSON.stringify(name)}, and its certificate is that of the ${identity.role} ${JSON.stringify(identity.name)}.`;
  throw rpcError('PERMISSION_DENIED', 'OTHER_NAME', message);
}
