import { setTimeout as pause } from 'node:timers/promises';
import { SynodClient, SynodClientError } from '@synod/client';

/** Waits until the whole cluster is ready for jobs. */
export type ClusterProbe = (cluster: ProbedCluster, signal: AbortSignal) => Promise<void>;

export interface ProbedCluster {
  readonly coordinators: readonly string[];
  /** Ids of the agents that must be online. */
  readonly workerIds: readonly string[];
  /** Data directory of the first coordinator. */
  readonly firstData: string;
  /** The admin token that an earlier run of `synod dev` saved, if any. */
  readonly adminToken: string | undefined;
  /** Called with a newly created admin token, if the cluster requires tokens and no valid one was saved. */
  readonly keepToken: (adminToken: string) => void;
}

/** The feature level from which a cluster can have a value store. */
const VALUES_LEVEL = 14;
const POLL_INTERVAL_MS = 50;
const CALL_DEADLINE_MS = 2_000;

/**
 * Waits until the cluster is ready for jobs: it has a leader, it runs at the leader's highest feature level, it has
 * its value store, and all worker agents are online. Also resolves when `signal` aborts.
 */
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
  const { leaderId, members, valueStore } = await client.clusterStatus({ signal });
  const leader = members.find(({ id }) => id === leaderId);
  if (leader?.role !== 'leader' || leader.featureLevel < leader.maxFeatureLevel) return false;
  // The status mentions the value store once the cluster has it, or once a coordinator reports a problem with it.
  if (leader.valueStore !== undefined && leader.featureLevel >= VALUES_LEVEL && valueStore === undefined) return false;
  const workers = await client.workers({ signal });
  const online = new Set(workers.filter(({ state }) => state === 'online').map(({ workerId }) => workerId));
  return workerIds.every((workerId) => online.has(workerId));
}

function codeOf(error: unknown): SynodClientError['code'] {
  if (error instanceof SynodClientError) return error.code;
  throw error;
}
