import { Metadata } from '@grpc/grpc-js';
import type { CallContext } from '@synod/rpc';
import { callerOf } from '../access/caller.js';

const RELAYED_KEY = 'synod-relayed';

/** Marks a call that one coordinator passes on to another, which doesn't pass it on again. */
export function relayedMetadata(): Metadata {
  const metadata = new Metadata();
  metadata.set(RELAYED_KEY, '1');
  return metadata;
}

/** Such a call skips checks that the first coordinator has made, so the mark of a caller with a token is not believed. */
export function isRelayed(call: CallContext): boolean {
  return call.metadata.get(RELAYED_KEY).length > 0 && callerOf(call)?.token === undefined;
}
