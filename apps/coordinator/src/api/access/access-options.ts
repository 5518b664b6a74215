import { option, UsageError } from '@synod/config';
import { ACCESS_LEVEL } from '@synod/jobs';
import { clusterKeyIn, isLoopback, ownCertificate, parseAddress } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';

export const ACCESS_OPTIONS = {
  access: option.choice({
    summary:
      'Whether people and programs need tokens. Counts when a cluster is founded, the same on every member; later `synod cluster access` changes it. ' +
      'Default: tokens with a certificate that names this coordinator, or with a cluster key beyond loopback; else open',
    choices: ['open', 'tokens'],
    group: 'Security',
  }),
};

/**
 * Whether this coordinator can distinguish the cluster's own processes from other callers. If it can't, tokens protect
 * nothing, because anyone could pose as a coordinator.
 */
export function knowsProcesses(security: RpcSecurity): boolean {
  return ownCertificate(security)?.identity !== undefined || clusterKeyIn(security) !== undefined;
}

export interface FoundingAccess {
  readonly access?: 'open' | 'tokens' | undefined;
  readonly featureLevel: number;
  readonly listen: string;
  readonly security: RpcSecurity;
}

/**
 * Whether a new group with these options and this number of members requires tokens. Throws UsageError if it should
 * require them but can't.
 */
export function foundedWithTokens(
  { access, featureLevel, listen, security }: FoundingAccess,
  members: number,
): boolean {
  const isLocal = ownCertificate(security) === undefined && isLoopback(parseAddress(listen).host);
  if (access === 'open' || (access === undefined && (isLocal || !knowsProcesses(security)))) return false;
  const unusable = (message: string) => new UsageError({ code: 'invalidCombination', option: 'access' }, message);
  if (members > 1 && !knowsProcesses(security)) {
    throw unusable(
      'with --access tokens the coordinators have to know each other: give each a certificate of `synod tls issue`, or all the same --cluster-key-file',
    );
  }
  if (featureLevel < ACCESS_LEVEL)
    throw unusable(`tokens need feature level ${ACCESS_LEVEL}: leave out --feature-level-max, or give --access open`);
  return true;
}
