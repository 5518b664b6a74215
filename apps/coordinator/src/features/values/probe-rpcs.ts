import { callUnary, unary } from '@synod/rpc';
import { MEMBERS } from '../../api/access/permissions.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Kernel } from '../../kernel/kernel.js';
import { GROUP_ID } from '../../kernel/storage/data-directory.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Peers } from '../peers/index.js';
import type { StoreAccess } from './store-access.js';
import { hasProbe } from './store-layout.js';
import type { ProbeModules } from './store-probe.js';
import type { OwnStore } from './value-options.js';

export interface ProbeRpcModules {
  readonly own: OwnStore | undefined;
  readonly access: Pick<StoreAccess, 'describe'>;
  readonly checkMember: Peers['checkMember'];
}

/** How long another coordinator may take to look for a probe. */
const PEER_DEADLINE_MS = 2_000;

/** The RPC with which coordinators look for each other's probes. */
export function probeRpcs({ own, access, checkMember }: ProbeRpcModules) {
  return defineRpcs({
    findStoreProbe: {
      permission: MEMBERS,
      handler: unary(async (request, call) => {
        checkMember(request, call);
        try {
          return { found: own !== undefined && (await hasProbe(own.store, request.probe)) };
        } catch (error) {
          throw access.describe(error);
        }
      }),
    },
  });
}

/** Returns the calling side of that RPC. */
export function askPeersForProbe(
  { clusterId, nodeId, storageId }: Kernel['identity'],
  transport: Pick<Transport, 'paxosClient'>,
): ProbeModules['isSeenBy'] {
  return async (peerId, probe) => {
    const request = { clusterId, groupId: GROUP_ID, nodeId, storageId, probe };
    const options = { deadlineMs: PEER_DEADLINE_MS };
    const { found } = await callUnary(transport.paxosClient(peerId), 'findStoreProbe', request, options);
    return found;
  };
}
