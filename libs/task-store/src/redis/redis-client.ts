import { backoffMs } from '@synod/base';
import { Cluster, Redis } from 'ioredis';
import type { RedisOptions } from 'ioredis';
import type { RedisAddress } from './redis-address.js';
import { CONNECT_TIMEOUT_MS, connectorOptions } from './redis-connector.js';
import { Sentinels } from './redis-sentinels.js';
import { loadTls } from './redis-tls.js';
import type { FollowTls } from './redis-tls.js';

const MAX_RECONNECT_PAUSE_MS = 1_000;
const FIRST_RECONNECT_PAUSE_MS = 100;
const CLUSTER_NOT_READY = "the Cluster isn't ready: CLUSTER INFO must say cluster_state:ok";

/**
 * Creates the ioredis client for a Redis server, Sentinel group or Cluster. The client connects at once, and reconnects
 * after each failure. `onError` receives the errors of its connections. Throws if the TLS files are unusable.
 */
export function createClient(
  address: RedisAddress,
  followTls: FollowTls,
  commandTimeoutMs: number,
  onError: (error: Error) => void,
): Redis | Cluster {
  const { nodes, sentinel, isCluster, username, password, database } = address;
  const tls = loadTls(address, followTls);
  const sentinels = sentinel === undefined ? undefined : new Sentinels(sentinel, address, tls, onError);
  const options = {
    ...(username === undefined ? {} : { username }),
    ...(password === undefined ? {} : { password }),
    ...connectorOptions({ tls, onError, ...(sentinels && { findMaster: () => sentinels.findMaster() }) }),
    commandTimeout: commandTimeoutMs,
    // Fail fast, and let the caller decide whether to retry.
    maxRetriesPerRequest: 1,
    autoResendUnfulfilledCommands: false,
    // READONLY means that the master has become a replica. Reconnect to find the new master.
    reconnectOnError: (error: Error) => error.message.startsWith('READONLY'),
    connectionName: 'synod',
  } satisfies RedisOptions;
  if (!isCluster) {
    return new Redis({ ...options, ...nodes[0], db: database, retryStrategy: pauseMs }).on('error', onError);
  }

  const cluster = new Cluster([...nodes], {
    redisOptions: options,
    clusterRetryStrategy: pauseMs,
    // Wait longer than a connection does, whose own time-out has the better explanation.
    slotsRefreshTimeout: CONNECT_TIMEOUT_MS + 200,
    // By default ioredis replaces names with IP addresses, and certificates would be checked against those.
    dnsLookup: (host, callback) => callback(null, host),
  });
  cluster.on('error', onError);
  cluster.on('node error', onError);
  // Between "connect" and "ready", ioredis checks the Cluster's state. It reports no error if that check fails.
  cluster.on('connect', () => onError(new Error(CLUSTER_NOT_READY)));
  return cluster;
}

function pauseMs(attempts: number): number {
  return backoffMs(attempts, FIRST_RECONNECT_PAUSE_MS, MAX_RECONNECT_PAUSE_MS);
}
