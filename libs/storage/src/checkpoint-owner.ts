import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { lockDirectory } from './directory-lock.js';
import { openUnlessDamaged } from './lmdb-checkpoint-open.js';
import { isWellFormed } from './lmdb-structure-check.js';

/**
 * Returns the owner of the checkpoint in a data directory, or undefined if there is no complete checkpoint. Unlike
 * `openCheckpointStore`, it sets nothing aside. Rejects with `directoryLocked` if the checkpoint is in use.
 */
export async function readCheckpointOwner(directory: string): Promise<string | undefined> {
  const path = join(directory, 'image');
  const file = join(path, 'data.mdb');
  if (!existsSync(file)) return undefined;
  const lock = lockDirectory(path);
  try {
    const found = isWellFormed(file, 'writing') ? await openUnlessDamaged(path, 2 ** 30) : undefined;
    await found?.environment.close();
    return found?.manifest?.phase === 'whole' ? found.manifest.owner : undefined;
  } finally {
    lock.release();
  }
}
