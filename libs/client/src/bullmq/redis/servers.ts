// Redis keeps two queues of one name apart if they are in different databases or on different servers. Synod doesn't,
// because stored queues must keep their names.
import { warn } from '../errors.js';
import { DEFAULT_PREFIX } from '../names.js';

const DEFAULT_PORT = 6379;
const MAX_REMEMBERED_QUEUES = 10_000;
const DRAIN_FIRST = 'A prefix makes a new queue, so drain the old one first.';

/** The members of BullMQ's option `connection` that locate its data, for the options and clients of each Redis library. */
interface RedisOptions {
  readonly url?: string;
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string;
  readonly db?: number | string;
  readonly database?: number | string;
  /** The name of the master that the sentinels watch. */
  readonly name?: string;
  readonly sentinels?: unknown;
  readonly startupNodes?: readonly (RedisOptions | string)[];
  readonly socket?: RedisOptions;
  readonly options?: RedisOptions;
}

export interface RedisLocation {
  readonly server: string;
  readonly db: number;
}

/** Returns where a `connection` would have led. A URL takes precedence over the other options, as in ioredis. */
export function locationOf(connection: unknown): RedisLocation {
  const given = (typeof connection === 'string' ? { url: connection } : (connection ?? {})) as RedisOptions;
  if (given.startupNodes) return locationOf(given.startupNodes[0]);
  const { url, sentinels, name, ...options } = { ...given.options?.socket, ...(given.options ?? given) };
  const { host = 'localhost', port = DEFAULT_PORT, path, db, database } = { ...options, ...optionsOfUrl(url) };
  const address = `${['127.0.0.1', '::1', '[::1]'].includes(host) ? 'localhost' : host}:${port}`;
  return { server: sentinels ? `master ${name}` : (path ?? address), db: Number(db ?? database) || 0 };
}

function optionsOfUrl(text = ''): RedisOptions {
  const url = text.includes('://') ? text : `redis://${text}`;
  if (!URL.canParse(url)) return {};
  const { hostname, port, pathname, searchParams } = new URL(url);
  const db = /^\/(\d+)$/.exec(pathname)?.[1] ?? searchParams.get('db');
  return { ...(hostname && { host: hostname }), ...(port && { port }), ...(db && { db }) };
}

const locationOfQueue = new Map<string, string>();

/** Warns if a queue may now be shared with another one that Redis has kept apart from it. */
export function checkLocation({ server, db }: RedisLocation, name: string, prefix: string): void {
  if (db !== 0 && !prefix.match(/\d+/g)?.includes(String(db))) {
    warn(
      `Synod ignores the Redis database ${db}, so this program shares its queues with programs that use another database. ` +
        `Keep them apart with a prefix that has this number in it, such as "${DEFAULT_PREFIX}-db${db}". ${DRAIN_FIRST} ` +
        'If the queues are already apart, remove db from their connection.',
    );
  }
  const queue = `${prefix}:${name}`;
  const location = `${server}/${db}`;
  const earlier = locationOfQueue.get(queue) ?? location;
  if (earlier !== location) {
    warn(
      `This process uses the queue "${name}" with the Redis servers ${earlier} and ${location}, but on Synod both are one queue. ` +
        `Give each a prefix of its own. ${DRAIN_FIRST}`,
    );
  }
  if (locationOfQueue.size < MAX_REMEMBERED_QUEUES) locationOfQueue.set(queue, earlier);
}
