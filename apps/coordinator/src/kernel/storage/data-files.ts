import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { OLD_HISTORY_FILE } from '@synod/migrations';

/** The paths of files within a data directory. libs/storage/FORMAT.md describes them. */
export const DATA_FILES = {
  identity: 'log/identity',
  identityCopy: 'identity-copy.json',
  logLock: 'log/lock',
  /** The file that makes versions before 0.4 refuse the directory. */
  placeholder: 'log/log/data.mdb',
  checkpoint: 'image/data.mdb',
  history: 'history/blocks/data.mdb',
} as const;

/**
 * Whether the directory has a file that is only ever created after the log. An interrupted first start therefore can't
 * leave such a file without a log.
 */
export function hasHadLog(directory: string): boolean {
  const { identityCopy, checkpoint, history } = DATA_FILES;
  return [identityCopy, checkpoint, history, OLD_HISTORY_FILE].some((file) => existsSync(join(directory, file)));
}
