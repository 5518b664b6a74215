import { rm } from 'node:fs/promises';
import { decodeCheckpointManifest } from './checkpoint-manifest.js';
import type { CheckpointRecord, SetAsideCheckpoint } from './checkpoint-store.js';
import { CHECKPOINT_MANIFEST_KEY, CHECKPOINT_TREES, isDamage } from './lmdb-checkpoint-open.js';
import type { CheckpointEnvironment } from './lmdb-checkpoint-open.js';
import { LmdbCheckpointReading } from './lmdb-checkpoint-reading.js';
import { getBytes, openEnvironment } from './lmdb-environment.js';
import { isWellFormed } from './lmdb-structure-check.js';

export interface CheckpointFile extends SetAsideCheckpoint {
  readonly owner: string;
}

/**
 * Opens a checkpoint file that no store has open, yields its checkpoint, and closes the file. Yields nothing if LMDB
 * can't read the file, or if the file has no complete checkpoint.
 */
export async function* readCheckpointFile(path: string, mapSizeBytes = 2 ** 30): AsyncGenerator<CheckpointFile> {
  let environment: CheckpointEnvironment | undefined;
  try {
    if (!isWellFormed(path, 'reading')) return;
    const opened = openEnvironment({ path, isFile: true, treeNames: CHECKPOINT_TREES, mapSizeBytes });
    environment = opened;
    const manifest = decodeCheckpointManifest(getBytes(opened.trees.head, CHECKPOINT_MANIFEST_KEY));
    if (manifest?.phase !== 'whole') return;
    const { owner, slot, stateHash, records } = manifest;
    yield { path, owner, state: { slot, stateHash, records }, records: () => recordsOf(opened, path) };
  } catch (error) {
    if (!isDamage(error)) throw error;
  } finally {
    await environment?.close();
    await rm(`${path}-lock`, { force: true });
  }
}

async function* recordsOf(
  environment: CheckpointEnvironment,
  path: string,
): AsyncGenerator<readonly CheckpointRecord[]> {
  const reading = LmdbCheckpointReading.open(environment, path, Infinity, () => undefined);
  if (reading === undefined) return;
  try {
    yield* reading.records();
  } finally {
    reading.close();
  }
}
