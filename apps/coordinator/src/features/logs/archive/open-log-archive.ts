import { join } from 'node:path';
import { OldArchive, openOldArchive } from '@synod/migrations';
import { diskSpace } from '@synod/storage';
import { followOutboundTls } from '@synod/rpc';
import { openRedisTaskStore } from '@synod/task-store';
import type { ArchiveSettings } from './archive-options.js';
import { FileLogStore } from './file-log-store.js';
import type { LogStore } from './log-store.js';
import { SharedLogStore } from './shared-log-store.js';

export interface OpenArchiveOptions {
  /** The coordinator's data directory. */
  readonly directory: string;
  readonly clusterId: string;
  readonly settings: ArchiveSettings;
  /** The Redis that stores the logs. If undefined, they are stored in the data directory. */
  readonly redisUrl: string | undefined;
}

/** The open stores of a log archive. */
export interface ArchiveStores {
  readonly settings: ArchiveSettings;
  readonly store: LogStore;
  /** What an earlier version has archived, if anything. */
  readonly old?: OldArchive | undefined;
}

/** The archive removes old logs itself, so Redis may expire their records only after any age limit. */
const REDIS_EXPIRY_MS = 100 * 365 * 86_400_000;

/** Opens the stores of the archive that keeps the output of jobs after their workers are gone. */
export async function openLogArchive(options: OpenArchiveOptions): Promise<ArchiveStores> {
  const { directory, clusterId, settings, redisUrl: url } = options;
  if (url === undefined) {
    const store = new FileLogStore(join(directory, 'logs', 'attempts'), () => diskSpace(directory));
    return { settings, store, old: await openOldArchive(join(directory, 'logs')) };
  }
  const redis = (name: string) =>
    openRedisTaskStore({ url, followTls: followOutboundTls, name: `${clusterId}:${name}`, keptForMs: REDIS_EXPIRY_MS });
  return { settings, store: new SharedLogStore(redis('output')), old: new OldArchive(redis('logs')) };
}
