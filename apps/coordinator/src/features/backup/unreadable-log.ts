import type { Logger } from '@synod/base';
import { newMemoryDisk, openMemoryLogStore, readIdentityFile, StorageError } from '@synod/storage';
import type { LogStore } from '@synod/storage';
import { logOf } from '../../kernel/storage/data-directory.js';

/**
 * Returns an empty log to use in place of one that is too damaged to be opened, so that a recovery can go on from the
 * checkpoint. `error` is why the log in the data directory wasn't opened. It is thrown again if it has another cause.
 */
export async function replaceUnreadableLog(directory: string, error: unknown, logger: Logger): Promise<LogStore> {
  if (!(error instanceof StorageError)) throw error;
  const { facts } = error;
  if (facts.code !== 'storeDamaged' && facts.code !== 'promiseDamaged') throw error;
  if (!facts.directory.startsWith(logOf(directory))) throw error;
  const identity = await readIdentityFile(logOf(directory));
  if (identity === undefined) throw error;
  logger.warn(
    { directory, damage: facts.detail },
    'the log is unreadable: the recovery goes on from the checkpoint, without the entries after it, which may have been acknowledged',
  );
  return openMemoryLogStore({ disk: newMemoryDisk(), identityIfNew: () => identity });
}
