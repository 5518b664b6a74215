import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** The paths of files within a data directory. libs/storage/FORMAT.md describes them. */
export const DATA_FILES = {
  identity: 'log/identity',
  identityCopy: 'identity-copy.json',
  logLock: 'log/lock',
  /** The log in LMDB, or its placeholder if the log is in segments. */
  lmdbLog: 'log/log/data.mdb',
  checkpoint: 'image/data.mdb',
  history: 'history/blocks/data.mdb',
  /** The history as version 0.1 stored it. */
  releasedHistory: 'history/data.mdb',
} as const;

/**
 * Whether the directory has a file that is only ever created after the log. An interrupted first start therefore can't
 * leave such a file without a log.
 */
export function hasHadLog(directory: string): boolean {
  const { identityCopy, checkpoint, history, releasedHistory } = DATA_FILES;
  return [identityCopy, checkpoint, history, releasedHistory].some((file) => existsSync(join(directory, file)));
}
