import type { Database } from 'lmdb';
import { checkRange, chunkKey, readUint64, seal, uint64, unseal } from './encoding.js';
import { damaged, TaskStoreError } from './task-store-error.js';
import type { BlobRange, BlobSource } from './task-store.js';

/** The size of a stored blob chunk. A range read copies whole chunks. */
export const CHUNK_BYTES = 64 * 1024;

export interface BlobTrees {
  /** Maps a blob's name to its size (8 bytes, with a checksum). */
  readonly blobs: Database<Buffer, Buffer>;
  /**
   * The blobs' contents, in checksummed chunks. A key is the blob's name, a zero byte and a 4-byte chunk index. Only a
   * blob's last chunk is shorter than CHUNK_BYTES.
   */
  readonly chunks: Database<Buffer, Buffer>;
  /** Has one key, `blobBytes`: the total size of all blobs (8 bytes, with a checksum). */
  readonly totals: Database<Buffer, Buffer>;
}

const BLOB_BYTES = Buffer.from('blobBytes');

/** Returns the total size of all blobs. Recounts it if the stored total is missing or damaged. */
export function blobBytes(trees: BlobTrees): number {
  const kept = unseal(BLOB_BYTES, trees.totals.getBinary(BLOB_BYTES));
  if (kept !== undefined) return readUint64(kept);
  let bytes = 0;
  for (const name of trees.blobs.getKeys()) bytes += sizeOf(trees, name);
  return bytes;
}

function sizeOf(trees: BlobTrees, name: Buffer): number {
  const head = unseal(name, trees.blobs.getBinary(name));
  return head === undefined ? 0 : readUint64(head);
}

/**
 * Copies the source into chunks of {@link CHUNK_BYTES}. Rejects with `blobTooLarge` as soon as it exceeds `maxBytes`.
 */
export async function gather(name: string, source: BlobSource, maxBytes: number): Promise<Buffer[]> {
  const given: Buffer[] = [];
  let bytes = 0;
  for await (const part of source instanceof Uint8Array ? [source] : source) {
    bytes += part.length;
    if (bytes > maxBytes) {
      const message = `The blob ${name} has more than ${String(maxBytes)} bytes. Keep less of it, or raise the limit.`;
      throw new TaskStoreError({ code: 'blobTooLarge', name, maxBytes }, message);
    }
    given.push(Buffer.from(part));
  }
  const whole = Buffer.concat(given);
  const pieces: Buffer[] = [];
  for (let at = 0; at < whole.length; at += CHUNK_BYTES) pieces.push(whole.subarray(at, at + CHUNK_BYTES));
  return pieces;
}

/**
 * Replaces a blob, or removes it if `pieces` is undefined. Call it inside a transaction, at most once per name. Returns
 * the change in the total size of all blobs.
 */
export function writeBlob(trees: BlobTrees, name: Buffer, pieces: readonly Buffer[] | undefined): number {
  const quiet = (promise: Promise<boolean>): void => void promise.catch(() => undefined);
  const kept = pieces?.length ?? 0;
  const before = sizeOf(trees, name);
  for (const key of trees.chunks.getKeys({ start: chunkKey(name, kept), end: chunkKey(name, 0xffff_ffff) })) {
    quiet(trees.chunks.remove(key));
  }
  if (pieces === undefined) {
    quiet(trees.blobs.remove(name));
    return -before;
  }
  let bytes = 0;
  for (const [index, piece] of pieces.entries()) {
    const key = chunkKey(name, index);
    quiet(trees.chunks.put(key, seal(key, piece)));
    bytes += piece.length;
  }
  quiet(trees.blobs.put(name, seal(name, uint64(bytes))));
  return bytes - before;
}

/** Stores the new total size of all blobs. Call it in the transaction that changes them. */
export function writeBlobBytes(trees: BlobTrees, bytes: number): void {
  trees.totals.put(BLOB_BYTES, seal(BLOB_BYTES, uint64(bytes))).catch(() => undefined);
}

export function readBlob(
  trees: BlobTrees,
  name: string,
  key: Buffer,
  range: BlobRange | undefined,
): Uint8Array | undefined {
  checkRange(range);
  const sealed = trees.blobs.getBinary(key);
  if (sealed === undefined) return undefined;
  const head = unseal(key, sealed);
  if (head === undefined) throw damaged(name);
  const size = readUint64(head);
  const from = Math.min(range?.offset ?? 0, size);
  const end = Math.min(from + (range?.length ?? size), size);
  const result = new Uint8Array(end - from);
  for (let index = Math.floor(from / CHUNK_BYTES); index * CHUNK_BYTES < end; index++) {
    const pieceKey = chunkKey(key, index);
    const piece = unseal(pieceKey, trees.chunks.getBinary(pieceKey));
    const start = index * CHUNK_BYTES;
    if (piece?.length !== Math.min(CHUNK_BYTES, size - start)) throw damaged(name);
    result.set(piece.subarray(Math.max(0, from - start), end - start), Math.max(0, start - from));
  }
  return result;
}
