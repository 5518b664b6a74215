import { crc32 } from 'node:zlib';
import { invalidArgument, TaskStoreError } from './task-store-error.js';
import type { BlobRange, TaskRecord } from './task-store.js';

const VERSION = 1;
const TWO_TO_32 = 0x1_0000_0000;
/** The size of the header before each stored value: a 4-byte checksum and a 1-byte format version. */
const HEAD_BYTES = 5;
const NOTHING = new Uint8Array(0);
export const MAX_NAME_BYTES = 400;
export const MAX_JOB_ID_BYTES = 200;
export const MAX_LISTED = 10_000;
export const DEFAULT_MAX_RECORD_BYTES = 2 ** 20;

/**
 * Builds the bytes to store under `key`: a header with a checksum, then `value`, then `rest`. The checksum also covers
 * the key, so a value that ends up under the wrong key is detected.
 */
export function seal(key: Buffer, value: Uint8Array, rest: Uint8Array = NOTHING): Buffer {
  const sealed = Buffer.allocUnsafe(HEAD_BYTES + value.length + rest.length);
  sealed.writeUInt8(VERSION, 4);
  sealed.set(value, HEAD_BYTES);
  sealed.set(rest, HEAD_BYTES + value.length);
  sealed.writeUInt32BE(crc32(sealed.subarray(4), crc32(key)), 0);
  return sealed;
}

export function unseal(key: Buffer, sealed: Buffer | undefined): Buffer | undefined {
  if (sealed === undefined || sealed.length < HEAD_BYTES || sealed.readUInt8(4) !== VERSION) return undefined;
  if (sealed.readUInt32BE(0) !== crc32(sealed.subarray(4), crc32(key))) return undefined;
  return sealed.subarray(HEAD_BYTES);
}

export function uint64(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeUInt32BE(Math.floor(value / TWO_TO_32), 0);
  bytes.writeUInt32BE(value % TWO_TO_32, 4);
  return bytes;
}

export function readUint64(bytes: Buffer, offset = 0): number {
  return bytes.readUInt32BE(offset) * TWO_TO_32 + bytes.readUInt32BE(offset + 4);
}

/**
 * Encodes a name as a UTF-8 database key. The name must not contain a zero byte, because `chunkKey` uses a zero byte to
 * separate the name from the chunk's index.
 */
export function nameKey(name: string, argument: string, maxBytes: number): Buffer {
  const bytes = Buffer.from(name);
  if (bytes.length === 0 || bytes.length > maxBytes || bytes.includes(0)) {
    throw invalidArgument(argument, `1 to ${String(maxBytes)} bytes, none of them zero`);
  }
  return bytes;
}

/** The key of a blob's chunk. A blob's chunks sort together, in index order. */
export function chunkKey(name: Buffer, index: number): Buffer {
  const number = Buffer.allocUnsafe(4);
  number.writeUInt32BE(index);
  return Buffer.concat([name, Buffer.from([0]), number]);
}

/** The key in the `byFinish` index, which sorts by finish time and then by job id. */
export function finishKey(finishedAtMs: number, jobId: Buffer): Buffer {
  return Buffer.concat([uint64(finishedAtMs), jobId]);
}

/** Returns the exclusive end of the key range that starts with `prefix`. The prefix must not end in 0xff. */
export function endOfPrefix(prefix: Buffer): Buffer {
  const end = Buffer.from(prefix);
  end[end.length - 1] = (end.at(-1) ?? 0) + 1;
  return end;
}

/** Validates a record and returns its key. Throws `invalidArgument` or `recordTooLarge`. */
export function checkRecord(record: TaskRecord, maxBytes = DEFAULT_MAX_RECORD_BYTES): Buffer {
  const { jobId, finishedAtMs, bytes } = record;
  const key = nameKey(jobId, 'jobId', MAX_JOB_ID_BYTES);
  if (!Number.isSafeInteger(finishedAtMs) || finishedAtMs < 0)
    throw invalidArgument('finishedAtMs', 'a Unix time in ms');
  if (bytes.length <= maxBytes) return key;
  const message = `The record of job ${jobId} has ${String(bytes.length)} bytes, more than ${String(maxBytes)}. Put what is large into a blob.`;
  throw new TaskStoreError({ code: 'recordTooLarge', jobId, bytes: bytes.length, maxBytes }, message);
}

export function checkRange(range: BlobRange | undefined): void {
  for (const part of ['offset', 'length'] as const) {
    if (range === undefined || (Number.isSafeInteger(range[part]) && range[part] >= 0)) continue;
    throw invalidArgument(`range.${part}`, 'a safe integer from 0');
  }
}
