import { onlyFor } from '@synod/rpc';
import type { CallContext, RpcSecurity } from '@synod/rpc';
import { methodAt, permissionOf } from '../../api/access/permissions.js';

/** What even an open cluster asks of callers of an inner method, by its path or name. They share the port of clients, and forwarding takes any command. */
export function innerGuard(security: RpcSecurity): (path: string) => ((call: CallContext) => void) | undefined {
  return (path) => {
    const { inner, processes = [] } = permissionOf(methodAt(path)) ?? {};
    return inner ? onlyFor(processes, security) : undefined;
  };
}
