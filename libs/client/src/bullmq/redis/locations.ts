const DEFAULT_PORT = 6379;
const LOOPBACK_HOSTS = ['127.0.0.1', '::1', '[::1]'];

type Node = RedisOptions | string | number;

/** The members of BullMQ's option `connection` that locate its data, for the options and clients of each Redis library. */
interface RedisOptions {
  readonly url?: string;
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string;
  readonly db?: number | string;
  readonly database?: number | string;
  readonly keyPrefix?: string;
  /** The name of the master that the sentinels watch. */
  readonly name?: string;
  readonly sentinels?: readonly Node[] | null;
  readonly startupNodes?: readonly Node[];
  readonly rootNodes?: readonly Node[];
  readonly socket?: RedisOptions;
  /** The options for each node of a cluster. */
  readonly redisOptions?: RedisOptions;
}

interface RedisClient extends RedisOptions {
  readonly options?: RedisOptions;
  /** The options of a cluster client of node-redis. */
  readonly _options?: RedisOptions;
  /** The client that one of BullMQ's adapters wraps. */
  readonly raw?: unknown;
  readonly connect?: unknown;
  readonly close?: unknown;
}

export interface RedisLocation {
  readonly server: string;
  readonly db: number;
  readonly keyPrefix: string;
}

/**
 * Returns where a `connection` would have led, or undefined for a client that doesn't show its options. A URL takes
 * precedence over the other options, as in ioredis.
 */
export function locationOf(connection: unknown): RedisLocation | undefined {
  const given = (typeof connection === 'string' ? { url: connection } : (connection ?? {})) as RedisClient;
  if (given.raw) return locationOf(given.raw);
  const clientOptions = given.options ?? given['_options'];
  if (!clientOptions && typeof (given.connect ?? given.close) === 'function') return undefined;
  const options = flattened(clientOptions ?? given);
  const { sentinels, name, db, database, keyPrefix } = options;
  const nodes = given.startupNodes ?? options.rootNodes ?? [options];
  return {
    server: sentinels ? `${name} at ${addressesOf(sentinels)}` : addressesOf(nodes),
    db: Number.parseInt(String(db ?? database), 10) || 0,
    keyPrefix: String(keyPrefix ?? ''),
  };
}

function flattened(options: RedisOptions): RedisOptions {
  return { ...options.redisOptions, ...options.socket, ...options, ...optionsOfUrl(options.url) };
}

function addressesOf(nodes: readonly Node[]): string {
  return nodes.map(addressOf).sort().join(',');
}

function addressOf(node: Node): string {
  if (typeof node === 'number') return addressOf({ port: node });
  const { host, port, path } = flattened(typeof node === 'string' ? { url: node } : node);
  const isLocal = !host || LOOPBACK_HOSTS.includes(host);
  return path || `${isLocal ? 'localhost' : host.toLowerCase()}:${port || DEFAULT_PORT}`;
}

function optionsOfUrl(text = ''): RedisOptions {
  const url = text.includes('://') ? text : `redis://${text}`;
  if (!URL.canParse(url)) return {};
  const { hostname, port, pathname, searchParams } = new URL(url);
  const db = /^\/(\d+)\/?$/.exec(pathname)?.[1];
  const isSocket = !hostname && !db && pathname.length > 1;
  return {
    ...Object.fromEntries(searchParams),
    ...(hostname && { host: hostname }),
    ...(port && { port }),
    ...(db && { db }),
    ...(isSocket && { path: pathname }),
  };
}
