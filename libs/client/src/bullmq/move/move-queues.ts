import type { MovedQueue, SynodClient } from '../../index.js';
import { Connection } from '../connection.js';
import { locationOf } from '../redis/locations.js';
import { checkSeparation } from '../redis/separation.js';
import {
  checkJournal,
  checkPrefixIsNotForgotten,
  checkSourceIsIdle,
  checkTokenMayCancel,
  isAtSource,
  moveRefusal,
} from './checks.js';
import { moveFromRedis } from './from-redis.js';
import { QueueMove, type MoveSettings } from './queue-move.js';
import { describeSourceQueues } from './queue-names.js';
import { RedisQueue } from './redis-queue.js';
import { moveToRedis } from './to-redis.js';

/** Checks all queues before it moves the first, so that a refusal changes nothing. */
export async function moveQueues(names: readonly string[], settings: MoveSettings): Promise<MovedQueue[]> {
  const connection = new Connection(settings.synod);
  const client = connection.acquire();
  const moves: QueueMove[] = [];
  try {
    if (names.length === 0) {
      throw moveRefusal(`Name the queues to move. ${await describeSourceQueues(client, settings)}`);
    }
    for (const name of names) moves.push(await openQueue(connection, client, name, settings));
    for (const move of moves) await checkQueue(move);
    for (const move of moves) await (settings.direction === 'fromRedis' ? moveFromRedis(move) : moveToRedis(move));
    return moves.map((move) => move.result());
  } catch (cause) {
    // The client's own message is only "Connection is closed."
    if (moves.some(({ redis }) => redis.client.status === 'end')) {
      throw new Error('Redis has closed the connection, or has stopped answering.', { cause });
    }
    throw cause;
  } finally {
    connection.release();
    await Promise.allSettled(moves.map(({ redis }) => redis.close()));
  }
}

async function openQueue(connection: Connection, client: SynodClient, name: string, settings: MoveSettings) {
  const { direction, redis, synod } = settings;
  const { prefix } = redis;
  const location = locationOf(redis.connection);
  if (direction === 'fromRedis' && !synod.sharedQueues) {
    checkSeparation(location, { name, prefix, namespace: synod.prefix, addresses: synod.addresses });
  }
  const scope = connection.scopeOf(client, name, prefix, location);
  return new QueueMove(name, settings, await RedisQueue.open(redis, name), scope);
}

async function checkQueue(move: QueueMove): Promise<void> {
  const { name, scope, settings } = move;
  if (!(await isAtSource(move))) {
    throw moveRefusal(
      `The source has no queue "${name}". Check its name and prefix, or leave it out if it has no jobs. ` +
        (await describeSourceQueues(scope.client, settings)),
    );
  }
  await checkJournal(move);
  await checkSourceIsIdle(move);
  if (settings.direction === 'fromRedis') await checkPrefixIsNotForgotten(move);
  else if (!settings.dryRun) await checkTokenMayCancel(move);
}
