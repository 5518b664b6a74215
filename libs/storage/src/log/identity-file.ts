import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { flushDirectory, replaceDurably } from '../durable-file.js';
import { StorageError } from '../storage-error.js';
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
    const other = parseIdentity(found)?.storageId;
    if (other !== undefined && other !== identity.storageId) {
      throw new StorageError(
        { code: 'unsupportedFormat', directory, found: `the file ${IDENTITY_FILE} names another log` },
        `${file} names the storage id ${other}, but the log beside it has ${identity.storageId}. If files of two ` +
          'data directories were mixed, put each back in its place. Otherwise the file is damaged: rename it, and the next start writes a new one.',
      );
    }
  }
  // The names that lead to the log must be durable before the file says that the log exists.
  await flushDirectory(directory);
  await flushDirectory(dirname(directory));
  await replaceDurably(file, bytes);
}

/** Reads the file `identity`, without opening the log. Returns undefined if the file is missing or damaged. */
export async function readIdentityFile(directory: string): Promise<LogIdentity | undefined> {
  if (!isFormatted(directory)) return undefined;
  return parseIdentity(await readFile(join(directory, IDENTITY_FILE)));
}

/** Returns undefined if the bytes aren't an identity in JSON. */
export function parseIdentity(bytes: Buffer): LogIdentity | undefined {
  try {
    const identity = JSON.parse(bytes.toString('utf8')) as Partial<LogIdentity>;
    return typeof identity.storageId === 'string' ? (identity as LogIdentity) : undefined;
  } catch {
    return undefined;
  }
}
