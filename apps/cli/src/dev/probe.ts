import { setTimeout as pause } from 'node:timers/promises';
import { SynodClient, SynodClientError } from '@synod/client';
import { ownerToken, setUpAccess, type AccessSetup } from './access.js';
import type { ListedTokens } from './listing.js';

/** Waits until the whole cluster is ready for jobs. */
export type ClusterProbe = (cluster: ProbedCluster, signal: AbortSignal) => Promise<void>;

export interface ProbedCluster extends AccessSetup {
  /** Ids of the agents that must be online. */
  readonly workerIds: readonly string[];
  /** Called last, with the tokens for the owner's programs and browser. An open cluster has none. */
  readonly admitOwner: (tokens: ListedTokens) => void;
}

const POLL_INTERVAL_MS = 50;
const CALL_DEADLINE_MS = 2_000;
/** Shorter than the time limit of a start, so that a failure is reported with the cluster's own reason. */
const ACCESS_DEADLINE_MS = 50_000;

/**
 * Waits until the cluster is ready for jobs: it has a leader and its access mode, it runs at the leader's highest
 * feature level, it has its value store, and all worker agents are online. Rejects when `signal` aborts.
 */
export const awaitServing: ClusterProbe = async (cluster, signal) => {
  const options = { signal, deadlineMs: ACCESS_DEADLINE_MS };
  const token = await ownerToken(cluster, options);
  const client = new SynodClient({ addresses: cluster.coordinators, deadlineMs: CALL_DEADLINE_MS, token });
  try {
    while (!(await isServing(client, cluster.workerIds, signal).catch(notYet))) {
      await pause(POLL_INTERVAL_MS, undefined, { signal });
    }
  } finally {
    client.close();
  }
  cluster.admitOwner(await setUpAccess(cluster, token, options));
};

async function isServing(client: SynodClient, workerIds: readonly string[], signal: AbortSignal): Promise<boolean> {
  const { leaderId, members, valueStore } = await client.clusterStatus({ signal });
  const leader = members.find(({ id }) => id === leaderId);
  if (leader?.role !== 'leader' || leader.featureLevel < leader.maxFeatureLevel) return false;
  // The status mentions the value store once the cluster has it, or once a coordinator reports a problem with it.
  if (leader.valueStore !== undefined && valueStore === undefined) return false;
  const workers = await client.workers({ signal });
  const online = new Set(workers.filter(({ state }) => state === 'online').map(({ workerId }) => workerId));
  return workerIds.every((workerId) => online.has(workerId));
}

function notYet(error: unknown): false {
  if (error instanceof SynodClientError) return false;
  throw error;
}
