import { Metadata } from '@grpc/grpc-js';
import type { CallContext } from '@synod/rpc';
import { callerOf } from './access/caller.js';

const RELAYED_KEY = 'synod-relayed';

/**
 * Returns the gRPC metadata for a call that this coordinator forwards to another one. The metadata marks the call as
 * forwarded, so that the receiver doesn't forward it again. If `original` is given, its caller's access token is
 * included for the receiver to check.
 */
export function relayedMetadata(original?: CallContext): Metadata {
  const metadata = new Metadata();
  metadata.set(RELAYED_KEY, '1');
  for (const token of original?.metadata.get('authorization') ?? []) metadata.set('authorization', token);
  return metadata;
}

/**
 * Whether another coordinator forwarded this call. Forwarded calls skip some checks, so the header that marks them is
 * ignored unless the caller is allowed to forward calls.
 */
export function isRelayed(call: CallContext): boolean {
  return call.metadata.get(RELAYED_KEY).length > 0 && callerOf(call)?.mayRelay !== false;
}
