import { join } from 'node:path';
import type { Clock, Logger, Timers } from '@synod/base';
import { checkLmdbFile } from '@synod/storage';
import { openEmbeddedTaskStore, openRedisTaskStore } from '@synod/task-store';
import { LogArchive } from './log-archive.js';
import type { LogArchiveLimits } from './log-archive.js';

export interface LogArchiveOptions {
  readonly directory: string;
  readonly clusterId: string;
  /** The limits of the archive of job logs. Undefined if logs are not archived. */
  readonly limits: LogArchiveLimits | undefined;
  /** The Redis that stores the logs. If undefined, they are stored in the data directory. */
  readonly redisUrl: string | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * Opens the archive that keeps job logs available after their workers are gone. Returns undefined if archiving is off.
 */
export async function openLogArchive(options: LogArchiveOptions): Promise<LogArchive | undefined> {
  const { directory, clusterId, limits, redisUrl: url, clock, timers, logger } = options;
  if (limits === undefined) return undefined;
  const path = join(directory, 'logs');
  if (url === undefined) checkLmdbFile(path);
  const store =
    url === undefined
      ? await openEmbeddedTaskStore({ directory: path })
      : openRedisTaskStore({ url, name: `${clusterId}:logs`, keptForMs: limits.keptForMs });
  return new LogArchive(store, { clock, timers, logger, limits });
}
