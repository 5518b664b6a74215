// What the mover refuses.
import { handlerOf, queueNameOf, queueOfHandler } from '../names.js';
import { readQueue, type Scope } from '../scope.js';
import { readJournal } from './journal.js';
import type { QueueMove } from './queue-move.js';

export function moveRefusal(message: string): Error {
  return Object.assign(new Error(message), { code: 'SYNOD_MOVE_REFUSED' });
}

/** Whether the source knows the queue. Synod forgets a queue that a move has emptied, but the journal remembers it. */
export async function isAtSource({ settings, redis, scope }: QueueMove): Promise<boolean> {
  if (settings.direction === 'fromRedis') return redis.exists();
  return (await readJournal(redis)).queue === scope.queue || (await readQueue(scope)) !== undefined || hasJobs(scope);
}

/** Whether Synod has a job of BullMQ in the queue, in any state. */
export async function hasJobs({ client, queue }: Pick<Scope, 'client' | 'queue'>): Promise<boolean> {
  const filter = { queue, handler: handlerOf(queue), childJobs: true };
  for await (const _job of client.list({ ...filter, view: 'summary', pageSize: 1 })) return true;
  return false;
}

/** Refuses if the journal's batch was meant for another queue in Synod, where its copies or originals are. */
export async function checkJournal({ name, redis, scope }: QueueMove): Promise<void> {
  const { step, queue } = await readJournal(redis);
  if (!step || queue === scope.queue) return;
  throw moveRefusal(
    `An interrupted move of the queue "${name}" used the queue ${queue} in Synod, and this one would use ${scope.queue}. ` +
      'Finish that move first, with its SYNOD_BULLMQ_PREFIX.',
  );
}

/**
 * Refuses a move without an application's prefix if an application with one uses a queue of this name. The prefix may
 * have been forgotten, and then no worker would get the jobs, or another application's would.
 */
export async function checkPrefixIsNotForgotten({ name, scope, settings }: QueueMove): Promise<void> {
  if (settings.synod.prefix !== undefined || settings.synod.sharedQueues) return;
  const { client } = scope;
  const [workers, queues] = await Promise.all([client.workers(), client.queues.list()]);
  const served = workers.flatMap(({ handlers }) => handlers.flatMap((handler) => queueOfHandler(handler) ?? []));
  for (const queue of new Set([...served, ...queues.map((each) => each.queue)])) {
    const [namespace = ''] = queue.split('.');
    if (queue !== queueNameOf(name, settings.redis.prefix, namespace)) continue;
    if (!served.includes(queue) && !(await hasJobs({ client, queue }))) continue;
    throw moveRefusal(
      `Synod has the queue ${queue}, but this move would use ${scope.queue}, because SYNOD_BULLMQ_PREFIX is not set. ` +
        "Set it to the application's prefix. If the application has none, set SYNOD_BULLMQ_SHARED_QUEUES=true.",
    );
  }
}

/**
 * Rejects unless the token may cancel jobs, and the coordinator takes revisions. A move to Redis would otherwise find
 * that out only after it has copied a batch, which would then be on both sides. No job has the id that is named here.
 */
export async function checkTokenMayCancel({ scope }: QueueMove): Promise<void> {
  await scope.client.bulk.cancel({ jobIds: ['j0000000000000000'], ifRevisions: [1] });
}

/** Refuses while the source has a worker or an active job. A worker could start a job that has just been copied. */
export function checkSourceIsIdle(move: QueueMove): Promise<void> {
  return move.settings.direction === 'fromRedis' ? checkRedisIsIdle(move) : checkSynodIsIdle(move);
}

async function checkRedisIsIdle({ name, redis }: QueueMove): Promise<void> {
  const [hasWorkers, active] = await Promise.all([redis.hasWorkers(), redis.queue.getActiveCount()]);
  if (hasWorkers) throw moveRefusal(`The queue "${name}" has workers on Redis. Stop them, and move again.`);
  if (active > 0) {
    throw moveRefusal(
      `The queue "${name}" has active jobs on Redis (${active}). If their worker has died, run a worker on Redis until it ` +
        'has taken them back as stalled, which takes about a minute. Then close that worker, and move again.',
    );
  }
}

async function checkSynodIsIdle({ name, scope }: QueueMove): Promise<void> {
  const [workers, queue] = await Promise.all([scope.client.workers(), readQueue(scope)]);
  const worker = workers.find(({ state, handlers }) => state !== 'lost' && handlers.includes(handlerOf(scope.queue)));
  if (worker) {
    throw moveRefusal(
      `The queue "${name}" has workers on Synod, such as ${worker.workerId}. Stop them, and move again. ` +
        'A worker that was killed counts until the cluster has declared it lost.',
    );
  }
  if (queue?.running) {
    throw moveRefusal(
      `The queue "${name}" has active jobs on Synod (${queue.running}). If their worker has died, they wait again once ` +
        'the cluster has declared it lost. Move again then.',
    );
  }
}
