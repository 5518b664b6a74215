import type { Logger } from '@synod/base';
import { lockDirectory } from '../directory-lock.js';
import { storeDamaged, unsupportedFormat } from '../storage-error.js';
import { DurableLogStore } from './durable-log-store.js';
import type { DurableLogStoreOptions } from './durable-log-store.js';
import { isFormatted, writeIdentityFile } from './identity-file.js';
import type { LogIdentity, LogStore } from './log-store.js';
import {
  draftSegments,
  hasLogSegments,
  hasOtherLog,
  publishSegments,
  segmentsOf,
  settleSegments,
} from './segment-directory.js';
import { SegmentLog } from './segments/segment-log.js';
import { newLogState } from './log-state.js';

export interface OpenLogStoreOptions extends DurableLogStoreOptions {
  /**
   * Returns the identity to store in a new log. The function is not called for an existing log. The `formatVersion` in
   * its result is ignored.
   */
  readonly identityIfNew: () => LogIdentity;
  /** Receives reports of torn commits and of damage. */
  readonly logger?: Logger;
}

/**
 * Opens the log in `directory`, formatting it if it is new, and durably increases the node's restart number (its
 * incarnation). Rejects with `directoryLocked`, `unsupportedFormat`, `promiseDamaged` or `storeDamaged`.
 */
export async function openLogStore(options: OpenLogStoreOptions): Promise<LogStore> {
  const lock = lockDirectory(options.directory);
  let stored: SegmentLog | undefined;
  try {
    stored = await openSegments(options);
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

async function openSegments({ directory, identityIfNew, logger }: OpenLogStoreOptions): Promise<SegmentLog> {
  await settleSegments(directory);
  if (!hasLogSegments(directory)) {
    if (hasOtherLog(directory)) throw unsupportedFormat(directory, 'its log is not in segments');
    if (isFormatted(directory)) {
      throw storeDamaged(directory, 'the log is gone or blank, though the directory was formatted');
    }
    await draftSegments(directory, newLogState(identityIfNew()), []);
    await publishSegments(directory);
    await settleSegments(directory);
  }
  return SegmentLog.open(segmentsOf(directory), logger);
}
