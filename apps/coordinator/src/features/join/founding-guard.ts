import { registryGuard } from '@synod/discovery';
import { onlyFor } from '@synod/rpc';
import type { CallGuard, RpcSecurity } from '@synod/rpc';
import { MEMBERS, WORK } from '../../api/access/permissions.js';

/**
 * Guards the internal RPCs while a group is being founded. Normally each feature declares the permissions of its RPCs,
 * but the features don't exist yet, so the guard is chosen by service name. A test checks that the result matches the
 * permissions of a running coordinator.
 */
export function foundingGuard(security: RpcSecurity): (path: string) => CallGuard | undefined {
  const guardRegistry = registryGuard(security);
  return (path) => {
    if (path.startsWith('/synod.v1.PaxosService/')) return onlyFor(MEMBERS.processes, security);
    if (path.startsWith('/synod.v1.AgentService/')) return onlyFor(WORK.processes, security);
    return guardRegistry(path);
  };
}
