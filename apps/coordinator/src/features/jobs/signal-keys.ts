import { isMarkedKey } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';

/**
 * The user agents of the clients that generate a plain UUID for a signal: the TypeScript library and the command line
 * of 0.4, their earlier versions, which send only the name of gRPC, and the Python library of 0.2.
 */
const CLIENTS_WITH_UNMARKED_KEYS = /^(synod-js\/0\.4\.|grpc-node-js\/|synod-python$)/;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** Whether the user has chosen a signal's idempotency key. A key that a library may have generated doesn't count. */
export function isUserKey(key: string, { metadata }: Pick<CallContext, 'metadata'>): boolean {
  if (key === '' || isMarkedKey(key)) return false;
  const [userAgent = ''] = metadata.get('user-agent');
  return !(UUID.test(key) && CLIENTS_WITH_UNMARKED_KEYS.test(userAgent.toString()));
}
