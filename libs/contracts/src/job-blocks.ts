import { jobRecord, readAll } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { ContractError } from './errors.js';
import { parseJsonFrom } from './log-damage.js';

// Finished jobs are archived in blocks. A block starts with one byte for the format version, followed by JSON. The JSON
// holds the number of jobs and, for each field, the values of that field for all jobs.

const FORMAT_VERSION = 1;
const FORMAT_PREFIX = String.fromCharCode(FORMAT_VERSION);

export function encodeJobRecords(records: readonly JobRecord[]): Uint8Array {
  const block = records.length === 0 ? [0] : [records.length, jobRecord.write(records)];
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
