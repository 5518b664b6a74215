import type { Permission, Permissions } from './access/permissions.js';
import { OPERATIONS_PERMISSIONS } from './http/operations-routes.js';
import { SESSION_PERMISSIONS } from './http/session-routes.js';
import type { Rpcs } from './rpc.js';

/** The permissions of all RPCs, and of the routes that only HTTP has. */
export function permissionsOf(rpcs: Rpcs): Permissions {
  return new Map<string, Permission>([
    ...Object.entries(OPERATIONS_PERMISSIONS),
    ...Object.entries(SESSION_PERMISSIONS),
    ...Object.entries(rpcs).map(([name, { permission }]) => [name, permission] as const),
  ]);
}
