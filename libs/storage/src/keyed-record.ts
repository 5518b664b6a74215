import { seal, unseal } from './bytes.js';
import { StorageError } from './storage-error.js';

const VERSION = 1;
const MAX_KEY_BYTES = 511;
/** The size in bytes of a record's header: 4 for the checksum, 1 for the version and 2 for the key's length. */
export const KEYED_HEAD_BYTES = 7;

/** Throws `keyTooLong` if the key is empty or longer than LMDB allows. */
export function checkKey(key: Buffer | string): void {
  const bytes = Buffer.byteLength(key);
  if (bytes > 0 && bytes <= MAX_KEY_BYTES) return;
  throw new StorageError(
    { code: 'keyTooLong', bytes, maximum: MAX_KEY_BYTES },
    `A key has 1 to ${String(MAX_KEY_BYTES)} bytes, this one has ${String(bytes)}. Use a shorter id.`,
  );
}

/**
 * Encodes a key and its value as one record for an LMDB store. LMDB stores the key too, but without a checksum.
 * Repeating the key in the record lets a reader detect that LMDB's copy is damaged. `keyBytes` is UTF-8. The result
 * shares no memory with `value`. Throws `keyTooLong`.
 */
export function encodeKeyedRecord(keyBytes: Buffer, value: Uint8Array): Buffer {
  checkKey(keyBytes);
  const record = Buffer.allocUnsafe(KEYED_HEAD_BYTES + keyBytes.length + value.length);
  record.writeUInt8(VERSION, 4);
  record.writeUInt16BE(keyBytes.length, 5);
  record.set(keyBytes, KEYED_HEAD_BYTES);
  record.set(value, KEYED_HEAD_BYTES + keyBytes.length);
  return seal(record);
}

/** Returns a copy of the value, or undefined if the record is damaged or belongs to another key. */
export function decodeKeyedRecord(keyBytes: Buffer, record: Buffer): Uint8Array | undefined {
  return viewKeyedRecord(keyBytes, record)?.slice();
}

/** Like {@link decodeKeyedRecord}, but the result shares the memory of `record`. */
export function viewKeyedRecord(keyBytes: Buffer, record: Buffer): Uint8Array | undefined {
  if (record.length < KEYED_HEAD_BYTES || unseal(record)?.readUInt8(0) !== VERSION) return undefined;
  const valueAt = KEYED_HEAD_BYTES + record.readUInt16BE(5);
  if (valueAt > record.length || !record.subarray(KEYED_HEAD_BYTES, valueAt).equals(keyBytes)) return undefined;
  return new Uint8Array(record.buffer, record.byteOffset + valueAt, record.length - valueAt);
}
