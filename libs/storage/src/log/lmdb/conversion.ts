import { existsSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { diskHealth, watermarksOf } from '../../disk-health.js';
import { encodeEntry } from '../entry-record.js';
import type { EncodedEntry } from '../entry-record.js';
import { draftSegments, publishSegments } from '../segment-directory.js';
import type { StoredLog } from '../stored-log.js';
import { LmdbLog } from './lmdb-log.js';

/** The empty file that allows the next start to convert the log. */
const PERMISSION_FILE = 'convert-to-segments';
/** A commit of the conversion ends with the entry that reaches one of these limits. */
const BATCH_BYTES = 2 ** 20;
const BATCH_ENTRIES = 1_000;

/**
 * Lets the next `openLogStore` convert the log in `directory` from LMDB to segments. Call it once no earlier version
 * of Synod may run on the directory again. A power cut may undo the call, which only delays the conversion.
 */
export function allowLogConversion(directory: string): void {
  writeFileSync(join(directory, PERMISSION_FILE), '');
}

/**
 * Converts the log in LMDB to segments, if that is allowed, and returns whether it did. If the segments can't be
 * written, the log stays as it is, and the next start tries again.
 */
export async function convertIfAllowed(directory: string, logger: Logger | undefined): Promise<boolean> {
  const permission = join(directory, PERMISSION_FILE);
  if (!existsSync(permission)) return false;
  const log = await LmdbLog.open(directory);
  try {
    await checkRoom(directory, log.bytesOnDisk);
    await draftSegments(directory, log.state, batchesOf(log));
  } catch (error) {
    logger?.warn(
      { directory, error },
      'the log could not be converted to segments: it stays in LMDB until the next start',
    );
    return false;
  } finally {
    await log.close();
  }
  await publishSegments(directory);
  await rm(permission);
  logger?.info({ directory }, 'the log was converted to segments');
  return true;
}

async function checkRoom(directory: string, logBytes: number): Promise<void> {
  const { freeBytes, totalBytes } = await diskHealth(directory);
  const neededBytes = Math.ceil(logBytes + watermarksOf(totalBytes).fullBytes);
  if (freeBytes < neededBytes) {
    throw new Error(`the disk has ${String(freeBytes)} free bytes, and the conversion needs ${String(neededBytes)}`);
  }
}

/** Reads all entries. An unknown slot gets an empty record, which fails every check, so the slot stays unknown. */
function* batchesOf(log: StoredLog): Generator<ReadonlyMap<Slot, EncodedEntry>> {
  let batch = new Map<Slot, EncodedEntry>();
  let bytes = 0;
  for (let slot = log.state.trimmedThroughSlot + 1; slot <= log.state.lastSlot; slot++) {
    const accepted = log.read(slot);
    if (accepted === undefined) continue;
    const entry = accepted === 'unknown' ? { slot, bytes: Buffer.alloc(0), checksum: 0 } : encodeEntry(accepted);
    batch.set(slot, entry);
    bytes += entry.bytes.length;
    if (bytes < BATCH_BYTES && batch.size < BATCH_ENTRIES) continue;
    yield batch;
    batch = new Map();
    bytes = 0;
  }
  if (batch.size > 0) yield batch;
}
