import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Slot } from '@synod/consensus';
import { isFormatted, StorageError } from '@synod/storage';
import {
  draftOf,
  draftSegments,
  hasLogSegments,
  hasOtherLog,
  publishSegments,
  SegmentLog,
  storeDamaged,
  writeIdentityFile,
} from '@synod/storage/internals';
import type { EncodedEntry } from '@synod/storage/internals';
import { copyDiffers } from '../migration-error.js';
import type { Draft, Migration } from '../migration.js';
import { dataFileOf, hasLmdbLog } from './lmdb-log-open.js';
import { LmdbLog } from './lmdb-log.js';

/** The empty file with which versions 0.4 to 0.8 allowed their next start to convert the log. */
const PERMISSION_FILE = 'convert-to-segments';
/** A commit of the conversion ends with the entry that reaches one of these limits. */
const BATCH_BYTES = 2 ** 20;
const BATCH_ENTRIES = 1_000;

/** Whether the log's folder has segments, or a log in LMDB that can be opened. */
export function hasStoredLog(directory: string): boolean {
  try {
    return hasLogSegments(directory) || hasLmdbLog(directory);
  } catch (error) {
    if (error instanceof StorageError) return false;
    throw error;
  }
}

/** Finds a log in LMDB in the log's folder. Its migration writes segments. */
export function logMigrations(directory: string): readonly Migration[] {
  if (hasLogSegments(directory) || !hasOtherLog(directory)) return [];
  return [{ file: dataFileOf(directory), drafts: [draftOf(directory)], write: () => writeSegments(directory) }];
}

async function writeSegments(directory: string): Promise<Draft> {
  if (!hasLmdbLog(directory)) {
    if (isFormatted(directory)) throw storeDamaged(directory, 'the log is blank, though the directory was formatted');
    // The first start was killed before it had stored its identity.
    return { publish: () => rm(dataFileOf(directory)) };
  }
  const log = await LmdbLog.open(directory);
  try {
    await draftSegments(directory, log.state, batchesOf(log));
  } finally {
    await log.close();
  }
  await verifySegments(directory, log);
  return {
    async publish() {
      // Until the segments have their final name, only this file shows that the directory has a log.
      await writeIdentityFile(directory, log.state.identity);
      await rm(join(directory, PERMISSION_FILE), { force: true });
      await publishSegments(directory);
    },
  };
}

/** Reads all entries. An unknown slot gets an empty record, which fails every check, so the slot stays unknown. */
function* batchesOf(log: LmdbLog): Generator<ReadonlyMap<Slot, EncodedEntry>> {
  let batch = new Map<Slot, EncodedEntry>();
  let bytes = 0;
  for (let slot = log.state.trimmedThroughSlot + 1; slot <= log.state.lastSlot; slot++) {
    const state = log.stateOf(slot);
    if (state === 'hole') continue;
    const entry = state === 'held' ? log.recordOf(slot) : { slot, bytes: Buffer.alloc(0), checksum: 0 };
    batch.set(slot, entry);
    bytes += entry.bytes.length;
    if (bytes < BATCH_BYTES && batch.size < BATCH_ENTRIES) continue;
    yield batch;
    batch = new Map();
    bytes = 0;
  }
  if (batch.size > 0) yield batch;
}

/** Opens the segments as a start does. A slot is then held only if its record has the checksum that it had in LMDB. */
async function verifySegments(directory: string, old: LmdbLog): Promise<void> {
  const file = dataFileOf(directory);
  const segments = await SegmentLog.open(draftOf(directory), undefined).catch((cause: unknown) => {
    // Damage to the copy must not be taken for damage to the member's log.
    throw cause instanceof StorageError ? copyDiffers(file, "the segments can't be opened", cause) : cause;
  });
  try {
    if (!isDeepStrictEqual(segments.state, old.state)) throw copyDiffers(file, 'the state of the log differs');
    for (let slot = old.state.trimmedThroughSlot + 1; slot <= old.state.lastSlot; slot++) {
      if (segments.stateOf(slot) !== old.stateOf(slot)) throw copyDiffers(file, `slot ${slot} differs`);
    }
  } finally {
    await segments.close();
  }
}
