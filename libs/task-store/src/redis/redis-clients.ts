import type { Socket } from 'node:net';
import type { HostAndPort } from '@synod/base';
import { Cluster, Redis } from 'ioredis';
import type { RedisOptions } from 'ioredis';
import type { RedisAddress } from './redis-address.js';
import { CONNECT_TIMEOUT_MS, connectorOptions } from './redis-connector.js';
import { CLUSTER_NOT_READY } from './redis-errors.js';
import { Sentinels } from './redis-sentinels.js';
import { loadTls } from './redis-tls.js';
import type { FollowTls, TlsForHost } from './redis-tls.js';

/** The most nodes of a Cluster that are remembered besides those in the URL. */
const MAX_DISCOVERED = 16;
/** How often a Cluster's client follows a redirection or tries another node, before the command fails. */
const MAX_REDIRECTIONS = 3;

export interface ClientListener {
  /** Receives each socket to a data node, before it has connected. */
  readonly onSocket: (socket: Socket) => void;
  readonly onError: (error: Error) => void;
  /** Called with the master that the Sentinels have named. */
  readonly onMaster: (master: HostAndPort, sentinels: Sentinels) => void;
}

/**
 * Creates the ioredis clients for a Redis server, Sentinel group or Cluster. It remembers the Sentinels and nodes that
 * a client discovers, so that the next client can find the master even if the URL names only a server that is gone.
 */
export class RedisClients {
  private readonly tls: TlsForHost | undefined;
  private readonly sentinels: Sentinels | undefined;
  private discoveredNodes: readonly HostAndPort[] = [];

  /** Throws if the TLS files are unusable. */
  constructor(
    private readonly address: RedisAddress,
    followTls: FollowTls,
  ) {
    this.tls = loadTls(address, followTls);
    this.sentinels = address.sentinel === undefined ? undefined : new Sentinels(address.sentinel, address, this.tls);
  }

  /** Creates a client, which connects at once. It never reconnects: it emits `end` when its connection is lost. */
  create({ onSocket, onError, onMaster }: ClientListener): Redis | Cluster {
    const { tls, sentinels } = this;
    const { nodes, isCluster, username, password, database } = this.address;
    const findMaster =
      sentinels &&
      (async () => {
        const master = await sentinels.findMaster(onError);
        onMaster(master, sentinels);
        return master;
      });
    const options = {
      ...(username === undefined ? {} : { username }),
      ...(password === undefined ? {} : { password }),
      ...connectorOptions({ tls, onSocket, onError, findMaster }),
      // READONLY means that the master has become a replica. This ends the connection to it.
      reconnectOnError: (error: Error) => error.message.startsWith('READONLY'),
      // The ready check would wait in silence while Redis loads its data. A command gets an error that says so.
      enableReadyCheck: false,
      connectionName: 'synod',
    } satisfies RedisOptions;
    if (isCluster) return this.createCluster(options, onError);
    return new Redis({ ...options, ...nodes[0], db: database, retryStrategy: null }).on('error', onError);
  }

  private createCluster(redisOptions: Omit<RedisOptions, 'replyMapping'>, onError: ClientListener['onError']): Cluster {
    const cluster = new Cluster([...this.address.nodes, ...this.discoveredNodes], {
      redisOptions,
      clusterRetryStrategy: null,
      maxRedirections: MAX_REDIRECTIONS,
      // Wait longer than a connection does, whose own time-out has the better explanation.
      slotsRefreshTimeout: CONNECT_TIMEOUT_MS + 200,
      // By default ioredis replaces names with IP addresses, and certificates would be checked against those.
      dnsLookup: (host, callback) => callback(null, host),
    });
    cluster.on('error', onError);
    cluster.on('node error', onError);
    // Between "connect" and "ready", ioredis checks the Cluster's state. It reports no error if that check fails.
    cluster.on('connect', () => onError(new Error(CLUSTER_NOT_READY)));
    cluster.on('refresh', () => {
      const nodes = cluster.nodes().slice(0, MAX_DISCOVERED);
      this.discoveredNodes = nodes.map(({ options: { host = '', port = 0 } }) => ({ host, port }));
    });
    return cluster;
  }
}
