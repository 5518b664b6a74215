import type { Logger } from '@synod/base';
import { newMemoryDisk, openMemoryLogStore, readCheckpointOwner, readIdentityFile, StorageError } from '@synod/storage';
import type { LogIdentity, LogStore } from '@synod/storage';
import { logOf, ownerOf, parseOwner } from '../../kernel/storage/data-directory.js';
import type { DurableOptions } from '../../kernel/storage/data-directory.js';
import { readIdentityCopy } from '../../kernel/storage/identity-copy.js';
import { LogLost } from '../../kernel/storage/lost-log.js';

type MemberOptions = Pick<DurableOptions, 'directory' | 'id' | 'address'> &
  Partial<Pick<DurableOptions, 'initialMembers'>>;

/**
 * Returns an empty log to use in place of one that is gone or too damaged to be opened, so that a recovery can go on
 * from the checkpoint. `error` is why the log in the data directory wasn't opened. It is thrown again if it has another
 * cause.
 */
export async function replaceUnreadableLog(options: MemberOptions, error: unknown, logger: Logger): Promise<LogStore> {
  const { directory } = options;
  const damage = damageOf(directory, error);
  if (damage === undefined) throw error;
  const identity = (await readIdentityFile(logOf(directory))) ?? (await identityOfCheckpoint(options));
  if (identity === undefined) throw error;
  logger.warn(
    { directory, damage },
    'the log is unreadable: the recovery goes on from the checkpoint, without the entries after it, which may have been acknowledged',
  );
  return openMemoryLogStore({ disk: newMemoryDisk(), identityIfNew: () => identity });
}

/** Says what is wrong with the log, or returns undefined if the error isn't about a lost or damaged log. */
function damageOf(directory: string, error: unknown): string | undefined {
  if (error instanceof LogLost) return 'it is gone';
  if (!(error instanceof StorageError)) return undefined;
  const { facts } = error;
  if (facts.code !== 'storeDamaged' && facts.code !== 'promiseDamaged') return undefined;
  return facts.directory.startsWith(logOf(directory)) ? facts.detail : undefined;
}

/** Returns the identity of the member that wrote the checkpoint, or undefined if there is no checkpoint. */
async function identityOfCheckpoint(options: MemberOptions): Promise<LogIdentity | undefined> {
  const { directory, id, address, initialMembers = [{ id, address }] } = options;
  const owner = await readCheckpointOwner(directory);
  if (owner === undefined) return undefined;
  const copy = await readIdentityCopy(directory);
  if (copy !== undefined && ownerOf(copy) === owner) return copy;
  // Versions before 0.5 kept no copy.
  return { formatVersion: 1, nodeId: id, initialMembers, ...parseOwner(owner) };
}
