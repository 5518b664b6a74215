import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { decodeJobRecord } from '@synod/contracts';
import { checkLmdbFile, deleteFinishedRecords, openHistoryStore, readFinishedRecords } from '@synod/storage';
import { toBlocks } from '../../history/history-blocks.js';

const JOBS_AT_ONCE = 5_000;
const JOBS_PER_LOG_LINE = 100_000;

/**
 * Converts the finished jobs that version 0.1 stored in `directory` to the current history format. Does nothing if
 * there is no old file. The old file is deleted last, so an interrupted migration starts over.
 *
 * The history is ordered by log slot. The converted jobs are stored under slot 0, so they sort before all later jobs.
 * `throughSlot` is the last log slot that the coordinator's checkpoint includes. Jobs that moved to the history after
 * that slot are added when the log is replayed.
 */
export async function migrateHistory(directory: string, throughSlot: number, logger: Logger): Promise<void> {
  if (!existsSync(join(directory, 'data.mdb'))) return;
  checkLmdbFile(directory);
  const path = join(directory, 'blocks');
  rmSync(path, { recursive: true, force: true });
  const store = openHistoryStore(path);
  try {
    let blockCount = 0;
    for await (const encoded of readFinishedRecords(directory, JOBS_AT_ONCE)) {
      const blocks = toBlocks(0, encoded.map(decodeJobRecord), blockCount);
      await store.write(blocks, (extent) => extent);
      blockCount += blocks.length;
      const { jobCount } = store;
      if (jobCount % JOBS_PER_LOG_LINE === 0)
        logger.info({ jobCount }, 'migrating the finished jobs of an earlier version');
    }
    await store.write([], () => ({ throughSlot, missing: undefined }));
    logger.info({ jobCount: store.jobCount }, 'all finished jobs of an earlier version are migrated');
  } finally {
    await store.close();
  }
  await deleteFinishedRecords(directory);
}
