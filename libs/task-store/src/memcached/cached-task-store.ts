import { formatAddress, readHostAndPort } from '@synod/base';
import type { HostAndPort } from '@synod/base';
import { invalidArgument } from '../task-store-error.js';
import type { FedTaskStore } from '../task-store.js';
import { DEFAULT_PORT, KetamaRing } from './ketama.js';
import { MemcachedConnection } from './memcached-connection.js';

export interface RecordCacheOptions {
  /** The memcached servers, in the form `memcached://host[:port][,host[:port]…]`. */
  readonly url: string;
  /** The namespace in the cache keys, which have the form `synod:<name>:job:<jobId>`. */
  readonly name: string;
  /** How long a read waits for memcached before it asks the store instead. Default 100 ms. */
  readonly patienceMs?: number;
}

export const MEMCACHED_URL_FORM = 'memcached://host[:port][,host[:port]…]';

/**
 * The lifetime of a cache entry. If a record changes while its memcached server is unreachable, the outdated entry is
 * served for at most this long.
 */
const EXPIRES_IN_SECONDS = 600;
/** The largest record that is cached. By default, memcached refuses values above 1 MiB. */
const MAX_VALUE_BYTES = 1_000_000;

export interface CachedTaskStore extends FedTaskStore {
  /** A human-readable description of the cache's address. */
  readonly place: string;
  /** A human-readable description of the cache servers' problems; empty if all are healthy. */
  cacheProblem(): string;
}

/** Returns the servers listed in a `memcached://` URL. Throws `invalidArgument` if the URL is malformed. */
export function parseMemcachedUrl(url: string): readonly HostAndPort[] {
  const [, hosts = ''] = /^memcached:\/\/([^/?#@]+)\/?$/.exec(url) ?? [];
  return hosts.split(',').map((text) => {
    const server = readHostAndPort(text, DEFAULT_PORT);
    if (server === undefined) throw invalidArgument('the address of memcached', MEMCACHED_URL_FORM);
    return server;
  });
}

/**
 * Wraps a store with a read-through cache of records in memcached. A miss falls back to the store. An unreachable
 * server affects only its own keys.
 */
export function cacheRecords(store: FedTaskStore, { url, name, patienceMs }: RecordCacheOptions): CachedTaskStore {
  const servers = parseMemcachedUrl(url);
  const ring = new KetamaRing(servers);
  const connections = servers.map((server) => new MemcachedConnection(server, patienceMs));
  const keyOf = (jobId: string): string => `synod:${name}:job:${jobId}`;
  const serverOf = (key: string): MemcachedConnection => connections[ring.serverOf(key)] as MemcachedConnection;
  const forget = (records: readonly { readonly jobId: string }[]): void => {
    const keys = new Map<MemcachedConnection, string[]>(connections.map((connection) => [connection, []]));
    for (const { jobId } of records) keys.get(serverOf(keyOf(jobId)))?.push(keyOf(jobId));
    for (const [connection, serverKeys] of keys) connection.delete(serverKeys);
  };
  return {
    place: `memcached at ${servers.map(formatAddress).join(',')}`,
    getRecord: async (jobId) => {
      const key = keyOf(jobId);
      // memcached keys must be 1 to 250 printable ASCII characters. Other keys bypass the cache.
      const cache = /^[!-~]{1,250}$/.test(key) ? serverOf(key) : undefined;
      const known = await cache?.get(key);
      if (known !== undefined) return new Uint8Array(known);
      const bytes = await store.getRecord(jobId);
      if (bytes !== undefined && bytes.length < MAX_VALUE_BYTES) cache?.set(key, bytes, EXPIRES_IN_SECONDS);
      return bytes;
    },
    putRecords: async (records) => {
      await store.putRecords(records);
      forget(records);
    },
    feed: async (records, from, to) => {
      const position = await store.feed(records, from, to);
      forget(records);
      return position;
    },
    deleteRecords: async (jobIds) => {
      await store.deleteRecords(jobIds);
      forget(jobIds.map((jobId) => ({ jobId })));
    },
    close: async () => {
      for (const connection of connections) connection.close();
      await store.close();
    },
    cacheProblem: () =>
      servers
        .map((server, index) => ({ server, problem: connections[index]?.problem ?? '' }))
        .filter(({ problem }) => problem !== '')
        .map(({ server, problem }) => `${formatAddress(server)}: ${problem}`)
        .join('; '),
    position: () => store.position(),
    putNotes: (notes) => store.putNotes(notes),
    dueRecords: (nowMs, size) => store.dueRecords(nowMs, size),
    evictions: () => store.evictions(),
    listRecords: (options) => store.listRecords(options),
    putBlob: (name, source) => store.putBlob(name, source),
    getBlob: (name, range) => store.getBlob(name, range),
    deleteBlob: (name) => store.deleteBlob(name),
    prune: (options) => store.prune(options),
    stats: () => store.stats(),
  };
}
