import { constants, existsSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { migrateDirectory } from '@synod/migrations';
import { lockToRead, openLogStore, StorageError } from '@synod/storage';
import type { LogIdentity, LogStore } from '@synod/storage';
import { toBlocks } from '../../kernel/history/history-blocks.js';
import { logOf } from '../../kernel/storage/data-directory.js';

/**
 * Copies the log of a stopped member from its data directory into the directory `copy`, and opens it there. Opening a
 * log modifies or converts it, and this leaves the original untouched. Throws `directoryLocked` if the member is running.
 */
export async function openLogCopy(directory: string, copy: string, { withCheckpoint = false } = {}): Promise<LogStore> {
  const lock = lockToRead(logOf(directory));
  try {
    for (const name of withCheckpoint ? ['log', 'image'] : ['log']) {
      const options = { recursive: true, dereference: true, mode: constants.COPYFILE_FICLONE };
      if (existsSync(join(directory, name))) await cp(join(directory, name), join(copy, name), options);
    }
  } finally {
    lock.release();
  }
  const identityIfNew = (): LogIdentity => {
    throw new Error('it has no identity');
  };
  await migrateDirectory(copy, { toBlocks });
  return openLogStore({ directory: logOf(copy), identityIfNew });
}

/**
 * Describes why a copy of a member's log couldn't be opened, in words that follow the directory's name. A storage
 * error's own message would mislead here: it names the copy, and gives advice for a coordinator that is starting.
 */
export function whyUnreadable(error: unknown, advice: string): string {
  const facts = error instanceof StorageError ? error.facts : undefined;
  if (facts?.code === 'directoryLocked') {
    return `is in use by ${facts.pid === undefined ? 'another process' : `process ${facts.pid}`}: stop that first`;
  }
  const detail = facts !== undefined && 'detail' in facts ? facts.detail : (error as Error).message;
  return `can't be read (${detail}): ${advice}`;
}
