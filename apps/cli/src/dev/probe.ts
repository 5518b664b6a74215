import { setTimeout as pause } from 'node:timers/promises';
import { SynodClient, SynodClientError } from '@synod/client';

/** Waits until a cluster is usable as a whole. */
export type ClusterProbe = (cluster: ProbedCluster, signal: AbortSignal) => Promise<void>;

export interface ProbedCluster {
  readonly coordinators: readonly string[];
  /** Ids of the agents that have to be there. */
  readonly workerIds: readonly string[];
  /** Data directory of the first coordinator. */
  readonly firstData: string;
  /** That of an earlier start. */
  readonly adminToken: string | undefined;
  /** Told of a new one, when the cluster needs tokens and takes none that is at hand. */
  readonly keepToken: (adminToken: string) => void;
}

const POLL_INTERVAL_MS = 50;
const CALL_DEADLINE_MS = 2_000;

/** Resolves when a leader serves all that its members support, and all agents are registered; gives up when `signal` aborts. */
export const awaitServing: ClusterProbe = async (cluster, signal) => {
  const connect = (token = '') =>
    new SynodClient({ addresses: cluster.coordinators, deadlineMs: CALL_DEADLINE_MS, token });
  let client = connect(cluster.adminToken);
  try {
    while (!signal.aborted) {
      const found = await isServing(client, cluster.workerIds, signal).catch(codeOf);
      if (found === true) return;
      if (found === 'unauthenticated') {
        const created = await client.access.bootstrapToken(cluster.firstData, { signal }).catch(codeOf);
        if (typeof created === 'object') {
          cluster.keepToken(created.token);
          client.close();
          client = connect(created.token);
        }
      }
      await pause(POLL_INTERVAL_MS);
    }
  } finally {
    client.close();
  }
};

async function isServing(client: SynodClient, workerIds: readonly string[], signal: AbortSignal): Promise<boolean> {
  const { leaderId, members } = await client.clusterStatus({ signal });
  const leader = members.find(({ id }) => id === leaderId);
  if (leader?.role !== 'leader' || leader.featureLevel < leader.maxFeatureLevel) return false;
  const workers = await client.workers({ signal });
  const online = new Set(workers.filter(({ state }) => state === 'online').map(({ workerId }) => workerId));
  return workerIds.every((workerId) => online.has(workerId));
}

function codeOf(error: unknown): SynodClientError['code'] {
  if (error instanceof SynodClientError) return error.code;
  throw error;
}
