// The entry point `bullmq/move`. Like `bullmq.ts`, it may import the client only through `index.js`.
import * as installedBullmq from 'bullmq';
import { settingsOf } from './arguments/settings.js';
import type { UseSynodOptions } from './bullmq.js';
import { withEnvironment } from './bullmq/environment.js';
import { moveQueues } from './bullmq/move/move-queues.js';
import { checkRedisUrl } from './bullmq/move/redis-url.js';
import { DEFAULT_PREFIX } from './bullmq/names.js';
import { checkOptions } from './bullmq/options.js';
import { processState } from './bullmq/process-state.js';
import type { MovedQueue, MoveProgress } from './index.js';

export type { MovedQueue, MoveProgress, StayedJob, StayReason } from './index.js';

/** What to move, and where. Give either `from` or `to`. */
export interface MoveJobsOptions {
  /** The Redis to take the jobs from, as a URL or as any `connection` of BullMQ. A client that you pass stays open. */
  readonly from?: string | object | undefined;
  /** The Redis to put the jobs into, in the same form as `from`. */
  readonly to?: string | object | undefined;
  /** The names of the queues in BullMQ. Without any, the call rejects with an error that names the source's queues. */
  readonly queues?: readonly string[] | undefined;
  /** The `prefix` of the queues in BullMQ. Defaults to `bull`. */
  readonly prefix?: string | undefined;
  /**
   * The options that the application gives to `useSynod`. Defaults to those of this process's own call, if there was one.
   * The variables `SYNOD_…` give the options that are left out.
   */
  readonly synod?: UseSynodOptions | undefined;
  /** If true, nothing changes, and the result says what would. */
  readonly dryRun?: boolean | undefined;
  /** If true, the jobs of a paused queue, named limit or limit key move too, and their queue is paused at the destination. */
  readonly includePaused?: boolean | undefined;
  /** Is called when a queue's move starts, and after each batch of jobs. */
  readonly onProgress?: ((progress: MoveProgress) => void) | undefined;
}

const OPTION_NAMES = ['from', 'to', 'queues', 'prefix', 'synod', 'dryRun', 'includePaused', 'onProgress'];

/**
 * Moves the waiting, prioritized and delayed jobs of BullMQ's queues from Redis to Synod, or back, and resolves with a
 * result for each queue. If the call fails or the process is killed, calling it again finishes the move. It doesn't
 * change which backend the program's own queues use.
 * @throws Error with the code `SYNOD_MOVE_REFUSED` if the source lacks a queue, or has workers or active jobs for one
 */
export async function moveJobs(given: MoveJobsOptions): Promise<MovedQueue[]> {
  const options = settingsOf(given, 'options', OPTION_NAMES);
  const { from, to, queues = [], prefix = DEFAULT_PREFIX, dryRun = false, includePaused = false, onProgress } = options;
  const connection = from ?? to;
  if (!connection || (from !== undefined && to !== undefined)) {
    throw new TypeError('moveJobs() needs either from or to, which is the URL or the connection of Redis');
  }
  if (typeof connection === 'string') checkRedisUrl(connection);
  if (!Array.isArray(queues) || !queues.every(isQueueName)) {
    throw new TypeError('The option queues of moveJobs() must be a list of names, none empty or with a colon');
  }
  if (typeof prefix !== 'string' || prefix === '') {
    throw new TypeError('The option prefix of moveJobs() must be a string that is not empty');
  }
  if (typeof dryRun !== 'boolean' || typeof includePaused !== 'boolean') {
    throw new TypeError('The options dryRun and includePaused of moveJobs() must be true or false');
  }
  if (onProgress !== undefined && typeof onProgress !== 'function') {
    throw new TypeError('The option onProgress of moveJobs() must be a function');
  }
  const { library, options: synod } = checkOptions(options.synod ?? processState().options ?? {}, installedBullmq);
  return moveQueues([...new Set(queues)], {
    direction: from === undefined ? 'toRedis' : 'fromRedis',
    redis: { library, connection, prefix },
    synod: withEnvironment(synod),
    dryRun,
    includePaused,
    onProgress,
  });
}

function isQueueName(name: unknown): name is string {
  return typeof name === 'string' && name !== '' && !name.includes(':');
}
