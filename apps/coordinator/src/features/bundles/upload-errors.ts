import { describeLargestFiles } from '@synod/bundles';
import type { BundleError, Manifest } from '@synod/bundles';
import { describeBundleRefusal } from '@synod/contracts';
import type { CommandRefusal } from '@synod/jobs';
import { rpcError } from '@synod/rpc';
import type { RpcError } from '@synod/rpc';

/** The error for an archive that is damaged, unsafe or too large. */
export function archiveRefused({ facts, message }: BundleError): RpcError {
  return rpcError('INVALID_ARGUMENT', facts.code, message);
}

/** The error for a bundle that the cluster has no room for. It names the bundle's largest files. */
export function budgetExceeded(
  refusal: Extract<CommandRefusal, { readonly code: 'bundleBudgetExceeded' }>,
  manifest: Manifest,
): RpcError {
  const { status, reason, message, metadata } = describeBundleRefusal(refusal);
  return rpcError(status, reason, `${message} ${describeLargestFiles(manifest)}`.trimEnd(), { metadata });
}
