import { assert } from '@synod/base';
import { decodeJobRecords, encodeJobRecords, encodeJobRecordsWithin } from '@synod/contracts';
import { parseJobId } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { BlockRecords, HistoryBlock } from '@synod/storage';
import { firstPlacement, OTHER_GROUP, sharesOf } from './history-groups.js';
import { termsOf } from './history-terms.js';

/** The most jobs in one block of the job history. Reading one job decodes its whole block, so blocks must be small. */
const MAX_JOBS = 1_000;
const MAX_BYTES = 512 * 1024;

/**
 * Splits finished jobs into blocks of limited size for the on-disk job history. The jobs are those that the log entry
 * at `slot` removed from the replicated state. The blocks are numbered from `firstPart`. A job that exceeds the size
 * limit gets its own block.
 *
 * All members must split alike, also those of earlier versions: a transfer of the history resumes at a block's number.
 */
export function toBlocks(slot: number, records: readonly JobRecord[], firstPart = 0): readonly HistoryBlock[] {
  const blocks: HistoryBlock[] = [];
  const add = (batch: readonly JobRecord[]): void => {
    const bytes = encodeIfOneBlock(batch);
    if (bytes !== undefined) {
      blocks.push(describeBlock({ slot, part: firstPart + blocks.length, records: bytes }, batch));
      return;
    }
    const half = Math.min(MAX_JOBS, Math.ceil(batch.length / 2));
    add(batch.slice(0, half));
    add(batch.slice(half));
  };
  if (records.length > 0) add(records);
  return blocks;
}

function encodeIfOneBlock(records: readonly JobRecord[]): Uint8Array | undefined {
  if (records.length === 1) return encodeJobRecords(records);
  return records.length > MAX_JOBS ? undefined : encodeJobRecordsWithin(records, MAX_BYTES);
}

/**
 * Returns a block of finished jobs together with the metadata that the history store indexes: the jobs' ids, their
 * groups and their search terms.
 */
export function describeBlock(block: BlockRecords, records: readonly JobRecord[]): HistoryBlock {
  const shares = sharesOf(records.map(firstPlacement), block.records.length);
  return Object.assign({}, block, { shares, jobs: placesOf(records), terms: termsOf(records) });
}

/**
 * Describes a block that is already stored. A block that can't be read counts as one very old job. The next pruning
 * then meets the damage, and has it repaired.
 */
export function describeStoredBlock(block: BlockRecords): HistoryBlock {
  try {
    return describeBlock(block, decodeJobRecords(block.records));
  } catch {
    const shares = sharesOf([{ group: OTHER_GROUP, atMs: 0 }], block.records.length);
    return { ...block, shares, jobs: [], terms: new Map() };
  }
}

/** Returns the ids of these jobs as a flat list of slot and index pairs. */
export function placesOf(records: readonly JobRecord[]): readonly number[] {
  const jobs: number[] = [];
  for (const { jobId } of records) {
    const place = parseJobId(jobId);
    assert(place !== undefined, 'a job in history has an id of the log', () => jobId);
    jobs.push(place.slot, place.index);
  }
  return jobs;
}
