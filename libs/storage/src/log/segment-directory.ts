/**
 * Creates the directory `segments` atomically, for a new log or in place of a log in LMDB.
 *
 * The segments are first written to `segments.new`. One rename then replaces LMDB's data file with a placeholder, and
 * from that moment the segments are the log. A second rename gives them their final name. So there is never a moment
 * at which an earlier version of Synod could run on one log, and this version on another.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Slot } from '@synod/consensus';
import { flushDirectory, renameDurably, replaceDurably } from '../durable-file.js';
import { MAGIC, META_BYTES } from '../lmdb-pages.js';
import { storeDamaged } from '../storage-error.js';
import type { EncodedEntry } from './entry-record.js';
import { SegmentLog } from './segments/segment-log.js';
import type { LogState } from './log-state.js';

/**
 * The placeholder for LMDB's data file. To earlier versions it looks like an LMDB file of an unknown version, so they
 * refuse the directory and ask for the version that wrote it. Without the file, they would report a lost log.
 */
const PLACEHOLDER = Buffer.alloc(META_BYTES);
PLACEHOLDER.writeUInt32LE(MAGIC, 24);
PLACEHOLDER.write('\nThe log is in ../segments, and needs Synod 0.4 or later.\n', 32);

export function segmentsOf(directory: string): string {
  return join(directory, 'segments');
}

/** Whether the log in `directory` is stored in segments. */
export function hasLogSegments(directory: string): boolean {
  return existsSync(segmentsOf(directory));
}

/** The path of the placeholder, which is where versions before 0.4 keep their log. */
export function placeholderOf(directory: string): string {
  return join(directory, 'log', 'data.mdb');
}

/** Whether a file with other content is in the placeholder's place. */
export function hasOtherLog(directory: string): boolean {
  return sizeOf(placeholderOf(directory)) > 0 && !hasPlaceholder(directory);
}

function hasPlaceholder(directory: string): boolean {
  const file = placeholderOf(directory);
  return sizeOf(file) === PLACEHOLDER.length && readFileSync(file).equals(PLACEHOLDER);
}

function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

export function draftOf(directory: string): string {
  return join(directory, 'segments.new');
}

/** Writes a whole log, with one commit for each batch of entries. It has no effect until `publishSegments`. */
export async function draftSegments(
  directory: string,
  state: LogState,
  batches: Iterable<ReadonlyMap<Slot, EncodedEntry>>,
): Promise<void> {
  try {
    const log = await SegmentLog.create(draftOf(directory), state);
    try {
      for (const entries of batches) {
        await log.commit(state, entries);
        await log.idle();
      }
      await log.commit(state, new Map());
    } finally {
      await log.close();
    }
  } catch (error) {
    await rm(draftOf(directory), { recursive: true, force: true });
    throw error;
  }
}

/** Makes the drafted segments the log, by writing the placeholder. `settleSegments` gives them their final name. */
export async function publishSegments(directory: string): Promise<void> {
  const placeholder = placeholderOf(directory);
  await mkdir(dirname(placeholder), { recursive: true });
  await flushDirectory(directory);
  await replaceDurably(placeholder, PLACEHOLDER);
}

/** Completes a draft that was published, and deletes one that wasn't. Call it before looking for a log. */
export async function settleSegments(directory: string): Promise<void> {
  const placeholder = placeholderOf(directory);
  const isPublished = hasPlaceholder(directory);
  if (hasLogSegments(directory)) {
    if (sizeOf(placeholder) > PLACEHOLDER.length)
      throw storeDamaged(directory, 'it has both segments and a log in LMDB');
    if (!isPublished) await publishSegments(directory);
  } else if (!isPublished) {
    await rm(draftOf(directory), { recursive: true, force: true });
  } else if (existsSync(draftOf(directory))) {
    await rm(join(dirname(placeholder), 'lock.mdb'), { force: true });
    // After a kill, the placeholder's name may be only in the page cache.
    await flushDirectory(dirname(placeholder));
    await renameDurably(draftOf(directory), segmentsOf(directory));
  } else {
    throw storeDamaged(directory, 'its directory of segments is gone');
  }
}
