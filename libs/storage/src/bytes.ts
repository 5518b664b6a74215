import { crc32 } from 'node:zlib';
import { assert } from '@synod/base';

const TWO_TO_32 = 0x1_0000_0000;

/** The checksum of every record: zlib's CRC-32. It detects all single-bit errors and all bursts of up to 32 bits. */
export function checksum(bytes: Uint8Array): number {
  return crc32(bytes);
}

/** Writes a safe, non-negative integer as 64 bits, big-endian. */
export function writeUint64(target: Buffer, value: number, offset: number): number {
  assert(Number.isSafeInteger(value) && value >= 0, 'a 64-bit field holds a safe integer from 0', () => String(value));
  target.writeUInt32BE(Math.floor(value / TWO_TO_32), offset);
  return target.writeUInt32BE(value % TWO_TO_32, offset + 4);
}

/** Reads a value written by {@link writeUint64}; undefined if it isn't a safe integer. */
export function readUint64(source: Buffer, offset: number): number | undefined {
  const value = source.readUInt32BE(offset) * TWO_TO_32 + source.readUInt32BE(offset + 4);
  return Number.isSafeInteger(value) ? value : undefined;
}

/** Encodes a number as a database key: 64 bits, big-endian, so that the keys sort in numeric order. */
export function uint64Key(value: number): Buffer {
  const key = Buffer.allocUnsafe(8);
  writeUint64(key, value, 0);
  return key;
}

/** Writes the checksum of the rest of `framed` into its first 4 bytes, which the caller must leave free. */
export function seal(framed: Buffer): Buffer {
  framed.writeUInt32BE(checksum(framed.subarray(4)), 0);
  return framed;
}

/** Returns the body of a record written by {@link seal}, or undefined if its checksum is wrong. */
export function unseal(framed: Buffer | undefined): Buffer | undefined {
  if (framed === undefined || framed.length < 5) return undefined;
  const body = framed.subarray(4);
  return framed.readUInt32BE(0) === checksum(body) ? body : undefined;
}
