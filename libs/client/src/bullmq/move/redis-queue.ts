import type * as Bullmq from 'bullmq';
import { locationOf } from '../redis/locations.js';
import { SCRIPTS } from './scripts.js';

const CONNECT_TIMEOUT_MS = 20_000;
/** With these options of ioredis, a lost connection or a silent server fails the move instead of stalling it. */
const NO_WAITING = { retryStrategy: () => null, socketTimeout: 30_000 };

/** How to reach an application's queues on Redis. */
export interface RedisAccess {
  readonly library: typeof Bullmq;
  /** A URL, or a `connection` of BullMQ. */
  readonly connection: string | object;
  readonly prefix: string;
}

/** One queue on Redis, whichever backend is the process's default. Opening it writes nothing. */
export class RedisQueue {
  private constructor(
    readonly queue: Bullmq.Queue,
    readonly client: Bullmq.IRedisClient,
    /** The number of the database, unless the client hides it. */
    private readonly db: number | undefined,
  ) {}

  static async open({ library, connection: given, prefix }: RedisAccess, name: string): Promise<RedisQueue> {
    const location = locationOf(given);
    if (location?.keyPrefix) throw new TypeError("BullMQ doesn't support keyPrefix. Use the option prefix instead");
    const connection = (typeof given === 'string' ? { url: given, ...NO_WAITING } : given) as never;
    const queue = new library.Queue(name, { connection, prefix, skipMetasUpdate: true }, library.createRedisBackend);
    try {
      const client = await connect(queue);
      for (const [script, lua] of Object.entries(SCRIPTS)) client.defineCommand(script, { numberOfKeys: 1, lua });
      return new RedisQueue(queue, client, location?.db);
    } catch (error) {
      // Closing throws if BullMQ couldn't even create a client, as when ioredis is missing.
      await Promise.allSettled([queue.getBackend().close(true)]);
      // eslint-disable-next-line preserve-caught-error -- The error of a refused AUTH command holds the password.
      throw new Error(`Can't use Redis${location ? ` at ${location.server}` : ''}: ${(error as Error).message}`);
    }
  }

  /** Doesn't wait for Redis, which may not answer. A client that the caller has given stays open. */
  close(): Promise<void> {
    return this.queue.getBackend().close(true);
  }

  run<Reply>(script: keyof typeof SCRIPTS, request: object, ...texts: string[]): Promise<Reply> {
    // Redis refuses JSON with half of a surrogate pair.
    const json = JSON.stringify(request, (_key, value: unknown) =>
      typeof value === 'string' ? value.toWellFormed() : value,
    );
    return this.client.runCommand(script, [this.queue.toKey(''), json, ...texts]) as Promise<Reply>;
  }

  async exists(): Promise<boolean> {
    return (await this.run<number>('synodMoveExists', {})) === 1;
  }

  /** Returns the ids of the waiting, prioritized and delayed jobs, in the order in which the jobs would start. */
  async waitingIds(): Promise<string[]> {
    const [paused, waiting, prioritized, delayed] = await Promise.all([
      this.client.lrange(this.queue.toKey('paused'), 0, -1),
      this.client.lrange(this.queue.toKey('wait'), 0, -1),
      this.membersOf('prioritized'),
      this.membersOf('delayed'),
    ]);
    return [...paused.toReversed(), ...waiting.toReversed(), ...prioritized, ...delayed];
  }

  membersOf(set: 'prioritized' | 'delayed' | 'waiting-children' | 'repeat'): Promise<string[]> {
    return this.client.zrange(this.queue.toKey(set), 0, -1);
  }

  /** Where Redis doesn't list its clients, a worker counts until its next check for stalled jobs would have been due. */
  async hasWorkers(): Promise<boolean> {
    const workers = await this.queue.getWorkers().catch(ifForbidden);
    // If the server lacks the command, BullMQ returns one entry that has only a name.
    if (!workers || workers.some(({ addr }) => addr === undefined)) {
      return (await this.client.get(this.queue.toKey('stalled-check'))) !== null;
    }
    // The list has the clients of all databases.
    return workers.some(({ db }) => db === undefined || this.db === undefined || Number(db) === this.db);
  }
}

function ifForbidden(error: Error): undefined {
  if (!/NOPERM|unknown (sub)?command/i.test(error.message)) throw error;
}

/** Rejects at the first error, where BullMQ would try for ever. The listener stays, so that BullMQ prints no later one. */
async function connect(queue: Bullmq.Queue): Promise<Bullmq.IRedisClient> {
  let timer: NodeJS.Timeout | undefined;
  const failure = new Promise<never>((_resolve, reject) => {
    queue.on('error', reject);
    timer = setTimeout(() => reject(new Error("it doesn't answer")), CONNECT_TIMEOUT_MS);
  });
  try {
    return await Promise.race([queue.getBackend().client, failure]);
  } finally {
    clearTimeout(timer);
  }
}
