import type { Logger } from '@synod/base';
import { lockDirectory } from '../directory-lock.js';
import { StorageError, storeDamaged } from '../storage-error.js';
import { DurableLogStore } from './durable-log-store.js';
import type { DurableLogStoreOptions } from './durable-log-store.js';
import { isFormatted, writeIdentityFile } from './identity-file.js';
import { convertIfAllowed } from './lmdb/conversion.js';
import { hasLmdbLog } from './lmdb/lmdb-log-open.js';
import { LmdbLog } from './lmdb/lmdb-log.js';
import type { LogIdentity, LogStore } from './log-store.js';
import { draftSegments, hasLogSegments, publishSegments, segmentsOf, settleSegments } from './segment-directory.js';
import { SegmentLog } from './segments/segment-log.js';
import { newLogState } from './stored-log.js';
import type { StoredLog } from './stored-log.js';

export interface OpenLogStoreOptions extends DurableLogStoreOptions {
  /**
   * Returns the identity to store in a new log. The function is not called for an existing log. The `formatVersion` in
   * its result is ignored.
   */
  readonly identityIfNew: () => LogIdentity;
  /**
   * If true, a new log is created in LMDB, which versions before 0.4 can read, and no log is converted to segments. A
   * log that already has segments is opened either way.
   */
  readonly prefersLmdb?: boolean;
  /** Receives reports of torn commits, of damage and of a conversion. */
  readonly logger?: Logger;
}

/**
 * Opens the log in `directory`, formatting it if it is new, and durably increases the node's restart number (its
 * incarnation). Rejects with `directoryLocked`, `unsupportedFormat`, `promiseDamaged` or `storeDamaged`.
 */
export async function openLogStore(options: OpenLogStoreOptions): Promise<LogStore> {
  const lock = lockDirectory(options.directory);
  let stored: StoredLog | undefined;
  try {
    stored = await openStoredLog(options);
    await writeIdentityFile(options.directory, stored.state.identity);
    const store = new DurableLogStore(options, stored, lock);
    await store.start();
    return store;
  } catch (error) {
    await stored?.close();
    lock.release();
    throw error;
  }
}

/** Whether `directory` has segments, or a log in LMDB that can be opened. */
export function hasStoredLog(directory: string): boolean {
  try {
    return hasLogSegments(directory) || hasLmdbLog(directory);
  } catch (error) {
    if (error instanceof StorageError) return false;
    throw error;
  }
}

async function openStoredLog(options: OpenLogStoreOptions): Promise<StoredLog> {
  const { directory, identityIfNew, prefersLmdb = false, logger } = options;
  await settleSegments(directory);
  if (hasLogSegments(directory)) return SegmentLog.open(segmentsOf(directory), logger);

  if (hasLmdbLog(directory)) {
    const isConverted = !prefersLmdb && (await convertIfAllowed(directory, logger));
    return isConverted ? SegmentLog.open(segmentsOf(directory), logger) : LmdbLog.open(directory);
  }

  if (isFormatted(directory)) {
    throw storeDamaged(directory, 'the log is gone or blank, though the directory was formatted');
  }
  const state = newLogState(identityIfNew());
  if (prefersLmdb) return LmdbLog.create(directory, state);
  await draftSegments(directory, state, []);
  await publishSegments(directory);
  return SegmentLog.open(segmentsOf(directory), logger);
}
