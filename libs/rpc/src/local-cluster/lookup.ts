/**
 * Decides whether a connection leads to a local cluster. Any user of the host can listen on a port that a dead
 * coordinator has freed, so an address counts only while the process that opened it is running.
 */
import { isRunning, readLocalClusters, type LocalCluster, type LocalServer } from './listing.js';

const HOST = '127.0.0.1';
const LOCAL_ADDRESS = /^(?:127\.0\.0\.1|localhost):(\d+)$/i;

/** What a caller sends to a local cluster: a client sends the owner's token, and the cluster's own process its key. */
export type LocalSecret = 'token' | 'clusterKey';

/** The running local cluster that an address belongs to. */
export interface LocalMatch {
  readonly cluster: LocalCluster;
  /** False while the server at that address starts or stops, and after its death. */
  readonly isServing: boolean;
}

/** Whether `synod dev` could listen at this address. */
export function mayBeLocalCluster(address: string): boolean {
  return LOCAL_ADDRESS.test(address);
}

/** Finds the local cluster that has this gRPC or HTTP address. A cluster without any running process has none. */
export function findLocalCluster(address: string, env = process.env): LocalMatch | undefined {
  const [, port] = LOCAL_ADDRESS.exec(address) ?? [];
  if (port === undefined) return undefined;
  const hasAddress = (server: LocalServer) => [server.address, server.httpAddress].includes(`${HOST}:${port}`);
  const matches = readLocalClusters(env).flatMap((cluster) => {
    const server = cluster.servers.find(hasAddress);
    return server === undefined ? [] : [{ cluster, isServing: isRunning(server.process) }];
  });
  return matches.find(({ isServing }) => isServing) ?? matches.find(({ cluster }) => hasRunningProcess(cluster));
}

function hasRunningProcess({ supervisor, servers }: LocalCluster): boolean {
  return isRunning(supervisor) || servers.some((server) => isRunning(server.process));
}

/**
 * Checks a connection that has just been opened to `address`, and has reached the IP address `remoteHost`. Throws if a
 * local cluster has that address, but is not at the other end. Returns the token to send on the connection, if any.
 */
export function checkLocalConnection(
  address: string,
  remoteHost: string | undefined,
  secret: LocalSecret,
): string | undefined {
  const match = findLocalCluster(address);
  if (match === undefined) return undefined;
  // The name `localhost` can also lead to ::1, where the cluster doesn't listen.
  if (!match.isServing || remoteHost !== HOST) throw new Error(`the local cluster is not serving at ${address}`);
  if (secret === 'clusterKey') return undefined;
  if (match.cluster.token === undefined) throw new Error('the local cluster is still starting');
  return match.cluster.token;
}
