import { registryServiceHandlers } from '@synod/discovery';
import type { NodeStore } from '@synod/discovery';
import { NODES, READ } from '../../api/access/permissions.js';
import { defineRpcs } from '../../api/rpc.js';

/** The RPCs of RegistryService, backed by the embedded node store. The standalone registry uses the same handlers. */
export function registryRpcs(store: NodeStore) {
  const handlers = registryServiceHandlers(store);
  return defineRpcs({
    registerNode: {
      permission: { ...NODES, roles: [], inner: true },
      handler: handlers.registerNode,
    },

    deregisterNode: {
      permission: { ...NODES, roles: [], inner: true },
      handler: handlers.deregisterNode,
    },

    listNodes: {
      permission: { ...READ, ...NODES },
      handler: handlers.listNodes,
    },

    watchNodes: {
      permission: { ...READ, ...NODES },
      handler: handlers.watchNodes,
    },
  });
}
