// Redis keeps two queues of one name apart if they are in different databases, on different servers or under different
// key prefixes. Synod doesn't, because stored queues must keep their names. So it refuses a queue that it might merge.
import { refusal } from '../errors.js';
import type { Envelope } from '../jobs/envelope.js';
import { readShownEnvelope } from '../jobs/find.js';
import { DEFAULT_PREFIX } from '../names.js';
import type { Scope } from '../scope.js';
import type { RedisLocation } from './locations.js';

const MAX_REMEMBERED_QUEUES = 10_000;

/** Where this process has first used each queue, by cluster, prefix and name. */
const firstLocations = new Map<string, string>();

export interface QueueInCluster {
  readonly name: string;
  readonly prefix: string;
  /** The option `prefix` of `useSynod`. */
  readonly namespace?: string | undefined;
  /** The cluster's addresses, unless they are the default ones. */
  readonly addresses?: string | readonly string[] | undefined;
}

/** Throws if a queue may be shared with another one that Redis has kept apart from it. */
export function checkSeparation(location: RedisLocation | undefined, queue: QueueInCluster): void {
  const { name, prefix, namespace, addresses } = queue;
  if (!location) {
    refuseMerge(
      "A Redis client that doesn't show its server and database",
      'Give its options as the connection, such as { host, port, db }',
    );
  }
  const { server, db, keyPrefix } = location;
  if (db !== 0 && prefix === DEFAULT_PREFIX && namespace === undefined) {
    refuseMerge(
      `Keeping the queue "${name}" apart by the Redis database ${db}`,
      `Give it a prefix of its own, such as "${prefix}-db${db}", or set SYNOD_BULLMQ_PREFIX for the whole application`,
    );
  }
  if (!prefix.startsWith(keyPrefix)) {
    refuseMerge(
      `Keeping the queue "${name}" apart by the keyPrefix "${keyPrefix}"`,
      `Give it a prefix that starts with the keyPrefix, such as "${keyPrefix}${DEFAULT_PREFIX}"`,
    );
  }
  const key = JSON.stringify([addresses, namespace, prefix, name]);
  const here = `${server}/${db}${keyPrefix && `/${keyPrefix}`}`;
  const first = firstLocations.get(key) ?? here;
  if (first !== here)
    refuseMerge(`Using the queue "${name}" with both Redis servers ${first} and ${here}`, 'Give each its own prefix');
  if (firstLocations.size < MAX_REMEMBERED_QUEUES) firstLocations.set(key, here);
}

/**
 * Returns the database that a queue's jobs record and are checked against, because another process may use the same
 * prefix with another database. A prefix that has the database's number in it needs no such check.
 */
export function databaseToCheck(location: RedisLocation | undefined, prefix: string): number | undefined {
  return prefix.match(/\d+/g)?.includes(String(location?.db)) ? undefined : location?.db;
}

/** Returns the error for a job that was added with another Redis database than this process uses. */
export function foreignJobError({ queue, db }: Scope, job: Envelope): Error | undefined {
  if (db === undefined || job.db === undefined || job.db === db) return undefined;
  return mergeError(
    `Using the queue ${queue} with one prefix in the Redis databases ${job.db} and ${db}`,
    'Give each its own prefix, or its own SYNOD_BULLMQ_PREFIX',
  );
}

/** Rejects if the queue's newest job was added with another Redis database. */
export async function checkNewestJob(scope: Scope): Promise<void> {
  for await (const job of scope.client.list({ queue: scope.queue, pageSize: 1 })) {
    const error = foreignJobError(scope, await readShownEnvelope(scope, job));
    if (error) throw error;
    return;
  }
}

function refuseMerge(what: string, remedy: string): never {
  throw mergeError(what, remedy);
}

function mergeError(what: string, remedy: string): Error {
  return refusal(
    what,
    `all queues with one name and prefix are one queue, so a worker could get another application's jobs. ${remedy}. ` +
      'A new prefix makes a new queue, and strands the jobs that wait in the old one, so drain that first. ' +
      'If the queues are meant to be shared, or are apart already, call useSynod({ sharedQueues: true }), ' +
      'or set SYNOD_BULLMQ_SHARED_QUEUES=true.',
  );
}
