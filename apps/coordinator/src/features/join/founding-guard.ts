import { registrationGuard } from '@synod/discovery';
import { onlyFor } from '@synod/rpc';
import type { CallGuard, RpcSecurity } from '@synod/rpc';
import { MEMBERS, WORK } from '../../api/access/permissions.js';

const ATTEMPT_TRANSFERS = [
  '/synod.v1.BundleService/DownloadAttemptBundle',
  '/synod.v1.ValueService/DownloadAttemptValue',
  '/synod.v1.ValueService/UploadAttemptValue',
];

/**
 * Returns the access checks for RPCs between coordinators while a new cluster is still being formed. Normally each of
 * the coordinator's feature modules supplies the checks for its own RPCs. Those modules don't exist until the cluster
 * does, so this function chooses the check by the gRPC method's path. A test verifies that the checks are the same
 * either way.
 */
export function foundingGuard(security: RpcSecurity): (path: string) => CallGuard | undefined {
  const guardRegistry = registrationGuard(security);
  return (path) => {
    if (path.startsWith('/synod.v1.PaxosService/')) return onlyFor(MEMBERS.processes, security);
    if (path.startsWith('/synod.v1.AgentService/') || ATTEMPT_TRANSFERS.includes(path)) {
      return onlyFor(WORK.processes, security);
    }
    return guardRegistry(path);
  };
}
