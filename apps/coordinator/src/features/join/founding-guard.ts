import { registryGuard } from '@synod/discovery';
import { onlyFor } from '@synod/rpc';
import type { CallGuard, RpcSecurity } from '@synod/rpc';
import { MEMBERS, WORK } from '../../api/access/permissions.js';

/**
 * Returns the access checks for the RPCs between coordinators, for use while a new cluster is still being formed. A
 * running coordinator takes these checks from its features, but the features aren't created until the cluster exists.
 * So this function picks the check by service name. A test verifies that both ways give the same checks.
 */
export function foundingGuard(security: RpcSecurity): (path: string) => CallGuard | undefined {
  const guardRegistry = registryGuard(security);
  return (path) => {
    if (path.startsWith('/synod.v1.PaxosService/')) return onlyFor(MEMBERS.processes, security);
    if (path.startsWith('/synod.v1.AgentService/')) return onlyFor(WORK.processes, security);
    return guardRegistry(path);
  };
}
