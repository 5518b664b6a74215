import { option, UsageError } from '@synod/config';
import type { AccessMode } from '@synod/jobs';
import { clusterKeyIn, isLoopback, ownCertificate, parseAddress } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';

export const ACCESS_OPTIONS = {
  access: option.choice({
    summary:
      'Whether callers need tokens. Applies when a cluster is founded, and must be the same on every member; change it later with `synod cluster access`. ' +
      'Default: tokens if this coordinator has a certificate that names it, or has a cluster key and listens beyond loopback; otherwise you must choose',
    choices: ['open', 'tokens'],
    group: 'Security',
  }),
  requireTokens: option.boolean({
    summary:
      'Requires tokens from this start on, even in a cluster that was open, and refuses `synod cluster access open`. Set it on every member',
    group: 'Security',
  }),
  tokenListen: option.address({
    summary:
      'Address of an additional gRPC server for callers that have a token or sign in, but have no client certificate. ' +
      'The HTTP server then accepts such callers in an open cluster too. Default: none',
    group: 'Security',
  }),
};

/**
 * Whether this coordinator can distinguish the cluster's own processes from other callers. If it can't, tokens protect
 * nothing, because anyone could pose as a coordinator.
 */
export function canAuthenticateProcesses(security: RpcSecurity): boolean {
  return ownCertificate(security)?.identity !== undefined || clusterKeyIn(security) !== undefined;
}

/** Throws UsageError if `--require-tokens` is set, and contradicts `--access` or would lock the other members out. */
export function checkRequireTokens(
  { requireTokens, access }: Pick<FoundingAccess, 'access' | 'requireTokens'>,
  security: RpcSecurity,
): void {
  if (requireTokens !== true) return;
  const unusable = (message: string) =>
    new UsageError({ code: 'invalidCombination', option: 'require-tokens' }, message);
  if (access === 'open') throw unusable('--require-tokens contradicts --access open: leave one of them out');
  if (!canAuthenticateProcesses(security))
    throw unusable('--require-tokens needs a certificate from `synod tls issue`, or --cluster-key-file');
}

export interface FoundingAccess {
  readonly access?: 'open' | 'tokens' | undefined;
  readonly requireTokens?: boolean | undefined;
  readonly listen: string;
  readonly security: RpcSecurity;
}

/**
 * Decides whether a newly created cluster requires tokens. Throws UsageError if tokens are wanted but can't work with
 * these options, for example because the coordinators couldn't authenticate each other. Also throws if the cluster
 * would be open, and nobody has asked for that.
 */
export function foundedWithTokens(
  { access, requireTokens, listen, security }: FoundingAccess,
  members: number,
): boolean {
  if (access === 'open') return false;
  const unusable = (message: string) => new UsageError({ code: 'invalidCombination', option: 'access' }, message);
  const isLocal = ownCertificate(security) === undefined && isLoopback(parseAddress(listen).host);
  if (access === undefined && requireTokens !== true && (isLocal || !canAuthenticateProcesses(security))) {
    const withKey = canAuthenticateProcesses(security)
      ? ''
      : ' with --cluster-key-file or certificates from `synod tls`';
    throw unusable(
      'this would found an open cluster, in which anyone who can connect can run commands. ' +
        `To require tokens, give --access tokens${withKey}. To accept the risk, give --access open`,
    );
  }
  if (members > 1 && !canAuthenticateProcesses(security)) {
    throw unusable(
      'with --access tokens the coordinators must authenticate each other: give each a certificate from `synod tls issue`, or give all the same --cluster-key-file',
    );
  }
  return true;
}

/** Throws UsageError if a backup would give an open cluster, and nobody has asked for that. */
export function checkRestoredAccess(
  { access, requireTokens }: Pick<FoundingAccess, 'access' | 'requireTokens'>,
  storedMode: AccessMode | undefined,
): void {
  if (requireTokens === true || access === 'open' || (storedMode ?? access) === 'tokens') return;
  // `--access` applies only to a cluster that has never set its mode.
  const closingFlag = storedMode === undefined ? '--access tokens' : '--require-tokens';
  throw new UsageError(
    { code: 'invalidCombination', option: 'access' },
    'this is the backup of an open cluster, in which anyone who can connect can run commands. ' +
      `To require tokens, give ${closingFlag}. To accept the risk, give --access open`,
  );
}
