import { join } from 'node:path';
import type { Clock, Logger, Timers } from '@synod/base';
import { openEmbeddedTaskStore, openRedisTaskStore } from '@synod/task-store';
import { LogArchive } from './log-archive.js';
import type { LogArchiveLimits } from './log-archive.js';

export interface LogArchiveOptions {
  readonly directory: string;
  readonly clusterId: string;
  /** Undefined: no logs are kept. */
  readonly limits: LogArchiveLimits | undefined;
  /** The Redis that keeps the logs. Undefined: the data directory does. */
  readonly redisUrl: string | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Opens the store for logs that outlive their workers, if any are to be kept. */
export async function openLogArchive(options: LogArchiveOptions): Promise<LogArchive | undefined> {
  const { directory, clusterId, limits, redisUrl: url, clock, timers, logger } = options;
  if (limits === undefined) return undefined;
  const store =
    url === undefined
      ? await openEmbeddedTaskStore({ directory: join(directory, 'logs') })
      : openRedisTaskStore({ url, name: `${clusterId}:logs`, keptForMs: limits.keptForMs });
  return new LogArchive(store, { clock, timers, logger, limits });
}
