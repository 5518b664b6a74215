import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { flushDirectory, replaceDurably } from '../durable-file.js';
import { unsupportedFormat } from '../storage-error.js';
import type { LogIdentity } from './log-store.js';

const IDENTITY_FILE = 'identity';

/**
 * True if this directory has, or once had, a log. If such a directory's log is missing or blank, the log was lost. No
 * new log may be created then, because the node would have forgotten its Paxos votes (pitfall P3).
 */
export function isFormatted(directory: string): boolean {
  return existsSync(join(directory, IDENTITY_FILE));
}

/**
 * Writes the file `identity`, which is the last step of formatting. A damaged file is written again. Throws if the file
 * belongs to another log.
 */
export async function writeIdentityFile(directory: string, identity: LogIdentity): Promise<void> {
  const file = join(directory, IDENTITY_FILE);
  const bytes = Buffer.from(`${JSON.stringify(identity, undefined, 2)}\n`);
  if (existsSync(file)) {
    const found = await readFile(file);
    if (found.equals(bytes)) return;
    const other = storageIdOf(found);
    if (other !== undefined && other !== identity.storageId) {
      throw unsupportedFormat(directory, `the file ${IDENTITY_FILE} is of storage id ${other}, the log of another`);
    }
  }
  // The names that lead to the log must be durable before the file says that the log exists.
  await flushDirectory(directory);
  await flushDirectory(dirname(directory));
  await replaceDurably(file, bytes);
}

function storageIdOf(bytes: Buffer): string | undefined {
  try {
    const { storageId } = JSON.parse(bytes.toString('utf8')) as { storageId?: unknown };
    return typeof storageId === 'string' ? storageId : undefined;
  } catch {
    return undefined;
  }
}
