import type { JobRecord } from '@synod/jobs';
import { ContractError } from '../errors/errors.js';
import { parseJsonFrom } from './log-damage.js';

const FORMAT_VERSION = 1;

/**
 * Decodes a finished job in the history format of version 0.1. Throws `unknownRecord` for a format written by a newer
 * version, and `damagedRecord` for undecodable bytes.
 */
export function decodeJobRecord(bytes: Uint8Array): JobRecord {
  const formatVersion = bytes[0];
  if (formatVersion === undefined || formatVersion === 0) throw damagedRecord('no format version');
  if (formatVersion !== FORMAT_VERSION) {
    throw new ContractError(
      { code: 'unknownRecord', version: formatVersion },
      `A job record has format ${formatVersion}, which a newer version of this program wrote: run that version.`,
    );
  }
  const record = parseJsonFrom(bytes, 1, damagedRecord);
  if (!isObject(record) || typeof record.jobId !== 'string') throw damagedRecord('jobId');
  if (!isObject(record.spec) || !Array.isArray(record.attempts)) throw damagedRecord('spec or attempts');
  record.finishedAtMs ??= undefined;
  // Records written by early versions have no `drainedAttempts` field.
  record.drainedAttempts ??= 0;
  for (const attempt of record.attempts as Record<string, unknown>[]) {
    attempt.startedAtMs ??= undefined;
    attempt.finishedAtMs ??= undefined;
    attempt.end ??= undefined;
    if (isObject(attempt.end)) attempt.end.exitCode ??= undefined;
  }
  return record as unknown as JobRecord;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function damagedRecord(detail: string, cause?: unknown): ContractError {
  return new ContractError({ code: 'damagedRecord' }, `Bytes of history are no job record (${detail}).`, { cause });
}
