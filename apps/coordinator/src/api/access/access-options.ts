import { option, UsageError } from '@synod/config';
import { ACCESS_LEVEL } from '@synod/jobs';
import { clusterKeyIn, isLoopback, ownCertificate, parseAddress } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';

export const ACCESS_OPTIONS = {
  access: option.choice({
    summary:
      'Whether callers need tokens. Applies when a cluster is founded, and must be the same on every member; change it later with `synod cluster access`. ' +
      'Default: tokens if this coordinator has a certificate that names it, or has a cluster key and listens beyond loopback; otherwise open',
    choices: ['open', 'tokens'],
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

export interface FoundingAccess {
  readonly access?: 'open' | 'tokens' | undefined;
  readonly featureLevel: number;
  readonly listen: string;
  readonly security: RpcSecurity;
}

/**
 * Decides whether a newly created cluster requires tokens. Throws UsageError if tokens are wanted but can't work with
 * these options, for example because the coordinators couldn't authenticate each other.
 */
export function foundedWithTokens(
  { access, featureLevel, listen, security }: FoundingAccess,
  members: number,
): boolean {
  const isLocal = ownCertificate(security) === undefined && isLoopback(parseAddress(listen).host);
  if (access === 'open' || (access === undefined && (isLocal || !canAuthenticateProcesses(security)))) return false;
  const unusable = (message: string) => new UsageError({ code: 'invalidCombination', option: 'access' }, message);
  if (members > 1 && !canAuthenticateProcesses(security)) {
    throw unusable(
      'with --access tokens the coordinators must authenticate each other: give each a certificate from `synod tls issue`, or give all the same --cluster-key-file',
    );
  }
  if (featureLevel < ACCESS_LEVEL)
    throw unusable(`tokens need feature level ${ACCESS_LEVEL}: leave out --feature-level-max, or give --access open`);
  return true;
}
