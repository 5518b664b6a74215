import { Metadata } from '@grpc/grpc-js';
import type { CallContext } from '@synod/rpc';
import { callerOf } from './access/caller.js';

const RELAYED_KEY = 'synod-relayed';

/** Marks a call that one coordinator passes on to another, which doesn't pass it on again. With `of`, the other judges that caller's token itself. */
export function relayedMetadata(of?: CallContext): Metadata {
  const metadata = new Metadata();
  metadata.set(RELAYED_KEY, '1');
  for (const token of of?.metadata.get('authorization') ?? []) metadata.set('authorization', token);
  return metadata;
}

/** Such a call skips checks that the first coordinator has made, so the mark of other callers is not believed. */
export function isRelayed(call: CallContext): boolean {
  return call.metadata.get(RELAYED_KEY).length > 0 && callerOf(call)?.mayRelay !== false;
}
