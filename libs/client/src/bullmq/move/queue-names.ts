// Finds the queues that the source has under a prefix. They may belong to several applications.
import type { IRedisClient } from 'bullmq';
import type { SynodClient } from '../../index.js';
import { mapInParallel } from '../lists.js';
import { queueNameOf } from '../names.js';
import { hasJobs } from './checks.js';
import type { MoveSettings } from './queue-move.js';
import { RedisQueue, type RedisAccess } from './redis-queue.js';

const SCAN_COUNT = 10_000;

/** Returns a sentence that names the source's queues. */
export async function describeSourceQueues(client: SynodClient, settings: MoveSettings): Promise<string> {
  const { direction, redis, synod } = settings;
  const fromRedis = direction === 'fromRedis';
  const names = fromRedis ? await queuesOnRedis(redis) : await queuesOnSynod(client, redis.prefix, synod.prefix);
  const list = names.length === 0 ? 'no queues' : `these queues: ${[...new Set(names)].sort().join(', ')}`;
  const namespace = fromRedis || synod.prefix === undefined ? '' : ` and the application's prefix "${synod.prefix}"`;
  return `With the prefix "${redis.prefix}"${namespace}, ${fromRedis ? 'Redis' : 'Synod'} has ${list}.`;
}

async function queuesOnRedis(access: RedisAccess): Promise<string[]> {
  // BullMQ connects only for a queue, and any name will do.
  const redis = await RedisQueue.open(access, 'any');
  try {
    const nodes = redis.client.isCluster ? (redis.client.nodes?.() ?? []) : [redis.client];
    const pattern = `${access.prefix.replace(/[\\*?[\]]/g, '\\$&')}:*:meta`;
    const keys = (await Promise.all(nodes.map((node) => scan(node, pattern)))).flat();
    // A name with a colon belongs to a longer prefix.
    return keys
      .map((key) => key.slice(access.prefix.length + 1, -':meta'.length))
      .filter((name) => !name.includes(':'));
  } finally {
    await redis.close();
  }
}

async function scan(node: IRedisClient, match: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const page of node.scanStream({ match, count: SCAN_COUNT })) keys.push(...(page as string[]));
  return keys;
}

async function queuesOnSynod(client: SynodClient, prefix: string, namespace: string | undefined): Promise<string[]> {
  const names = await mapInParallel(await client.queues.list(), async ({ queue }) => {
    const name = bullmqNameOf(queue, prefix, namespace);
    return name !== undefined && (await hasJobs({ client, queue })) ? name : undefined;
  });
  return names.filter((name) => name !== undefined);
}

/**
 * Reverses `queueNameOf`. Synod doesn't keep a name that it had to shorten or change, so such a queue is shown with its
 * name in Synod. Returns undefined for a queue that has another prefix.
 */
function bullmqNameOf(queue: string, prefix: string, namespace: string | undefined): string | undefined {
  const hash = /-[\da-f]{12}$/;
  const start = queueNameOf('x', prefix, namespace).replace(hash, '').slice(0, -1);
  if (!queue.startsWith(start)) return undefined;
  const rest = queue.slice(start.length);
  const isHashed = hash.test(rest);
  const name = rest.replace(hash, '');
  if (queueNameOf(name, prefix, namespace) === queue) return name;
  return isHashed ? `${queue} (its name in Synod)` : undefined;
}
