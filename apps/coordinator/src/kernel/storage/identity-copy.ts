// A copy of the member's identity lies outside `log/`. It shows that the directory has had a log, and gives a recovery
// the cluster's first members and former ids, which the checkpoint lacks. A member never takes part under the copy.
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { flushDirectory, parseIdentity, replaceDurably } from '@synod/storage';
import type { LogIdentity } from '@synod/storage';
import { DATA_FILES } from './data-files.js';

/** Returns undefined if the copy is missing or unreadable. */
export function readIdentityCopy(directory: string): Promise<LogIdentity | undefined> {
  return readFile(join(directory, DATA_FILES.identityCopy)).then(parseIdentity, () => undefined);
}

/** Writes the copy unless it is up to date. A failure is only logged, because a member must start on a full disk. */
export async function writeIdentityCopy(directory: string, identity: LogIdentity, logger: Logger): Promise<void> {
  if ((await readIdentityCopy(directory))?.storageId === identity.storageId) return;
  try {
    await replaceDurably(join(directory, DATA_FILES.identityCopy), Buffer.from(`${JSON.stringify(identity)}\n`));
  } catch (error) {
    logger.warn({ error }, 'the copy of the identity could not be written: the next start tries again');
  }
}

export async function removeIdentityCopy(directory: string): Promise<void> {
  await rm(join(directory, DATA_FILES.identityCopy), { force: true });
  await flushDirectory(directory);
}
