// Redis keeps two queues of one name apart if they are in different databases, on different servers or under different
// key prefixes. Synod doesn't, because stored queues must keep their names. So it refuses a queue that it might merge.
import { refuse } from '../errors.js';
import { DEFAULT_PREFIX } from '../names.js';
import type { RedisLocation } from './locations.js';

const MAX_REMEMBERED_QUEUES = 10_000;

/** Where this process has first used each queue, by cluster, prefix and name. */
const firstLocations = new Map<string, string>();

export interface QueueInCluster {
  readonly name: string;
  readonly prefix: string;
  /** The cluster's addresses, unless they are the default ones. */
  readonly addresses?: string | readonly string[] | undefined;
}

/** Throws if a queue may be shared with another one that Redis has kept apart from it. */
export function checkSeparation(location: RedisLocation | undefined, queue: QueueInCluster): void {
  const { name, prefix, addresses } = queue;
  if (!location) {
    refuseMerge(
      "A Redis client that doesn't show its server and database",
      'Give its options as the connection, such as { host, port, db }',
    );
  }
  const { server, db, keyPrefix } = location;
  // The other program is usually another process, and may have the same prefix. Only the number proves a difference.
  if (db !== 0 && !prefix.match(/\d+/g)?.includes(String(db))) {
    refuseMerge(
      `Keeping the queue "${name}" apart by the Redis database ${db}`,
      `Give it a prefix that has this number in it, such as "${prefix}-db${db}"`,
    );
  }
  if (!prefix.startsWith(keyPrefix)) {
    refuseMerge(
      `Keeping the queue "${name}" apart by the keyPrefix "${keyPrefix}"`,
      `Give it a prefix that starts with the keyPrefix, such as "${keyPrefix}${DEFAULT_PREFIX}"`,
    );
  }
  const key = JSON.stringify([addresses, prefix, name]);
  const here = `${server}/${db}${keyPrefix && `/${keyPrefix}`}`;
  const first = firstLocations.get(key) ?? here;
  if (first !== here)
    refuseMerge(`Using the queue "${name}" with both Redis servers ${first} and ${here}`, 'Give each its own prefix');
  if (firstLocations.size < MAX_REMEMBERED_QUEUES) firstLocations.set(key, here);
}

function refuseMerge(what: string, remedy: string): never {
  refuse(
    what,
    `all queues with one name and prefix are one queue, so a worker could get another application's jobs. ${remedy}. ` +
      'A new prefix makes a new queue, and strands the jobs that wait in the old one, so drain that first. ' +
      'If the queues are meant to be shared, or are apart already, call useSynod({ sharedQueues: true }).',
  );
}
