import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { CheckpointManifest } from './checkpoint-manifest.js';
import type { CheckpointRecord } from './checkpoint-store.js';
import { lockDirectory } from './directory-lock.js';
import { decodeKeyedRecord } from './keyed-record.js';
import { isDamage, openUnlessDamaged, treeOf } from './lmdb-checkpoint-open.js';
import type { CheckpointEnvironment } from './lmdb-checkpoint-open.js';
import { isWellFormed } from './lmdb-structure-check.js';

// Unlike `openCheckpointStore`, these functions set nothing aside. They return undefined if the data directory has no
// complete checkpoint, and reject with `directoryLocked` if the checkpoint is in use.

/** Returns the owner of the checkpoint in a data directory. */
export function readCheckpointOwner(directory: string): Promise<string | undefined> {
  return peek(directory, (_environment, { owner }) => owner);
}

/** Returns the first record whose key starts with `prefix`, or undefined if it is missing or damaged. */
export function readCheckpointRecord(directory: string, prefix: string): Promise<CheckpointRecord | undefined> {
  return peek(directory, (environment, { side }) => {
    const [first] = treeOf(environment, side).getRange({ start: Buffer.from(prefix), limit: 1 });
    const bytes = first && decodeKeyedRecord(first.key, first.value);
    const key = String(first?.key);
    return bytes !== undefined && key.startsWith(prefix) ? { key, bytes } : undefined;
  });
}

async function peek<Result>(
  directory: string,
  read: (environment: CheckpointEnvironment, manifest: CheckpointManifest) => Result,
): Promise<Result | undefined> {
  const path = join(directory, 'image');
  const file = join(path, 'data.mdb');
  if (!existsSync(file)) return undefined;
  const lock = lockDirectory(path);
  let environment: CheckpointEnvironment | undefined;
  try {
    const found = isWellFormed(file, 'writing') ? await openUnlessDamaged(path, 2 ** 30) : undefined;
    environment = found?.environment;
    return found?.manifest?.phase === 'whole' ? read(found.environment, found.manifest) : undefined;
  } catch (error) {
    if (isDamage(error)) return undefined;
    throw error;
  } finally {
    await environment?.close();
    lock.release();
  }
}
