import { isStoredPack, jsonOfStoredPack, SECRET_COLUMN } from '@synod/jobs';
import type { StateChange, StateRecord } from '@synod/jobs';
import { ContractError } from '../errors/errors.js';
import { parseJsonFrom } from './log-damage.js';

// A checkpoint record is one byte with the format version, followed by the value as UTF-8 JSON. Log commands are
// encoded the same way (ADR 0004). The record's key is stored separately. The tests compare the encoding with fixed
// expected bytes, so an accidental format change fails them.

const FORMAT_VERSION = 2;
const FORMAT_PREFIX = String.fromCharCode(FORMAT_VERSION);
/** The format of a page with packed jobs, whose value is bytes already. It is used from feature level 13 (ADR 0073). */
const PACK_FORMAT_VERSION = 3;
const PACK_PREFIX = Uint8Array.of(PACK_FORMAT_VERSION);

/** A checkpoint record as it is stored on disk and sent to other coordinators. */
export interface EncodedRecord {
  readonly key: string;
  readonly bytes: Uint8Array;
}

/** A change to one checkpoint record. Undefined `bytes` deletes the record. */
export interface EncodedChange {
  readonly key: string;
  readonly bytes: Uint8Array | undefined;
}

export function encodeStateRecord({ key, value }: StateRecord): EncodedRecord {
  if (isStoredPack(value)) return { key, bytes: Buffer.concat([PACK_PREFIX, value]) };
  return { key, bytes: Buffer.from(FORMAT_PREFIX + JSON.stringify(value), 'utf8') };
}

export function encodeStateChange({ key, value }: StateChange): EncodedChange {
  return value === undefined ? { key, bytes: undefined } : encodeStateRecord({ key, value });
}

/** Whether a record has a value that is marked as secret. A payload that happens to contain the mark doesn't count. */
export function recordHasSecrets({ bytes }: EncodedRecord): boolean {
  const json = bytes[0] === PACK_FORMAT_VERSION ? jsonOfStoredPack(bytes.subarray(1)) : bytes;
  return Buffer.from(json.buffer, json.byteOffset, json.byteLength).includes(SECRET_COLUMN);
}

/**
 * Decodes one checkpoint record. Throws `unknownRecord` for a format written by a newer version, and `damagedRecord`
 * for undecodable bytes. The decoded value is validated later, when the state machine is restored from it.
 */
export function decodeStateRecord({ key, bytes }: EncodedRecord): StateRecord {
  const formatVersion = bytes[0];
  if (formatVersion === undefined || formatVersion < FORMAT_VERSION)
    throw damagedRecord(`${key}: no valid format version`);
  if (formatVersion === PACK_FORMAT_VERSION) return { key, value: bytes.subarray(1) };
  if (formatVersion !== FORMAT_VERSION) {
    throw new ContractError(
      { code: 'unknownRecord', version: formatVersion },
      `Checkpoint record ${key} has format ${formatVersion}, which a newer version of this program wrote: run that version.`,
    );
  }
  return { key, value: parseJsonFrom(bytes, 1, (detail, cause) => damagedRecord(`${key}: ${detail}`, cause)) };
}

function damagedRecord(detail: string, cause?: unknown): ContractError {
  return new ContractError({ code: 'damagedRecord' }, `The checkpoint contains an invalid record (${detail}).`, {
    cause,
  });
}
