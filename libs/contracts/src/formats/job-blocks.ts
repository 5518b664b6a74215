import { estimateBytes, estimateSpecsBytes, jobRecord, readAll } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { ContractError } from '../errors/errors.js';
import { leastBytes } from './least-bytes.js';
import { parseJsonFrom } from './log-damage.js';

// Finished jobs are archived in blocks. A block starts with one byte for the format version, followed by JSON. The JSON
// holds the number of jobs and, for each field, the values of that field for all jobs.

const FORMAT_VERSION = 1;
const FORMAT_PREFIX = String.fromCharCode(FORMAT_VERSION);

/**
 * Workflows and arrays above this estimated size are not even arranged in columns together. The columns have an
 * element for each field of each step, and could exhaust the heap.
 */
const MAX_PARENTS_BYTES = 32 * 2 ** 20;

/** Encodes one job, or the jobs of a block that already exists. Use {@link encodeJobRecordsWithin} for other jobs. */
export function encodeJobRecords(records: readonly JobRecord[]): Uint8Array {
  return encodeBlock(blockOf(records));
}

/** Returns undefined if the jobs take more than `maxBytes`. Jobs that take far more are never encoded. */
export function encodeJobRecordsWithin(records: readonly JobRecord[], maxBytes: number): Uint8Array | undefined {
  if (estimateParentsBytes(records) > MAX_PARENTS_BYTES) return undefined;
  const block = blockOf(records);
  if (leastBytes(block) > maxBytes) return undefined;
  const bytes = encodeBlock(block);
  return bytes.length <= maxBytes ? bytes : undefined;
}

function estimateParentsBytes(records: readonly JobRecord[]): number {
  const parents = records.filter(({ parts }) => parts !== undefined);
  const progressBytes = parents.reduce((sum, { parts }) => sum + estimateBytes(parts), 0);
  return progressBytes + estimateSpecsBytes(parents.map(({ spec }) => spec));
}

function blockOf(records: readonly JobRecord[]): readonly unknown[] {
  return records.length === 0 ? [0] : [records.length, jobRecord.write(records)];
}

function encodeBlock(block: readonly unknown[]): Uint8Array {
  return Buffer.from(FORMAT_PREFIX + JSON.stringify(block), 'utf8');
}

/**
 * Returns the records in the order they were encoded. Throws `unknownRecord` for a format written by a newer version,
 * and `damagedRecord` for undecodable bytes.
 */
export function decodeJobRecords(bytes: Uint8Array): readonly JobRecord[] {
  const formatVersion = bytes[0] ?? 0;
  if (formatVersion > FORMAT_VERSION) {
    throw new ContractError(
      { code: 'unknownRecord', version: formatVersion },
      `Records of finished jobs have format ${formatVersion}, which a newer version of this program wrote: run that version.`,
    );
  }
  if (formatVersion === 0) throw damaged('no format version');
  const block = parseJsonFrom(bytes, 1, damaged);
  const [size, columns] = Array.isArray(block) ? (block as readonly unknown[]) : [];
  if (size === 0) return [];
  if (!Number.isSafeInteger(size) || (size as number) > MAX_RECORDS) throw damaged('no number of records');
  try {
    return readAll(jobRecord, columns, size as number);
  } catch (cause) {
    throw damaged('columns', cause);
  }
}

/**
 * The most records that a block may claim to contain. No real block has this many. The limit keeps a corrupt count from
 * exhausting memory.
 */
const MAX_RECORDS = 2 ** 20;

function damaged(detail: string, cause?: unknown): ContractError {
  return new ContractError({ code: 'damagedRecord' }, `Bytes of history are no job records (${detail}).`, { cause });
}
