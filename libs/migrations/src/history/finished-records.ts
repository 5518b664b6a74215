import { crc32 } from 'node:zlib';
import type { JobRecord } from '@synod/jobs';
import { openEnvironment } from '@synod/storage/internals';
import { checkOldLmdbFile } from '../lmdb-check.js';
import { decodeJobRecord } from './job-record.js';

// Reads finished jobs that Synod 0.1 stored. That version kept one record per job, in an LMDB database in `history/`.

/**
 * The size of a record's header: a 4-byte checksum, a 1-byte version and an 8-byte finish time. The checksum covers the
 * record's key (the job id) and the rest of the record.
 */
const HEAD_BYTES = 13;
const TIME_BYTES = 8;
const MAX_PORTION_BYTES = 4 * 2 ** 20;

/** Yields the jobs in batches, in the order in which they finished. Damaged records are skipped. */
export async function* readFinishedRecords(path: string, atOnce: number): AsyncGenerator<readonly JobRecord[]> {
  checkOldLmdbFile(path);
  const treeNames = ['records', 'byFinish'] as const;
  const environment = openEnvironment({ path, treeNames, mapSizeBytes: 2 ** 30 });
  const { records, byFinish } = environment.trees;
  try {
    let range = {};
    for (;;) {
      const keys = [...byFinish.getKeys({ ...range, limit: atOnce })].map((key) => Buffer.from(key));
      if (keys.length === 0) return;
      let portion: JobRecord[] = [];
      let bytes = 0;
      for (const key of keys) {
        const jobId = key.subarray(TIME_BYTES);
        for (const record of recordIn(jobId, records.getBinary(jobId))) {
          portion.push(decodeJobRecord(record));
          bytes += record.length;
        }
        if (bytes < MAX_PORTION_BYTES) continue;
        yield portion;
        portion = [];
        bytes = 0;
      }
      if (portion.length > 0) yield portion;
      range = { start: keys.at(-1), exclusiveStart: true };
    }
  } finally {
    await environment.close();
  }
}

function recordIn(jobId: Buffer, row: Buffer | undefined): readonly Buffer[] {
  if (row === undefined || row.length < HEAD_BYTES) return [];
  return row.readUInt32BE(0) === crc32(row.subarray(4), crc32(jobId)) ? [row.subarray(HEAD_BYTES)] : [];
}
