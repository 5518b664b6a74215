import { createHash } from 'node:crypto';
import type { Hash } from 'node:crypto';
import type { Slot } from '@synod/consensus';
import { checksum, readUint64, seal, unseal, writeUint64 } from './bytes.js';
import type { CheckpointRecord } from './checkpoint-store.js';

/** Describes the state in a snapshot. It is the same on every replica that takes a snapshot at this slot. */
export interface SnapshotState {
  readonly clusterId: string;
  readonly groupId: number;
  readonly slot: Slot;
  readonly stateHash: string;
  readonly records: number;
}

/**
 * Describes a snapshot that one node offers to another. The receiver needs this before it requests the snapshot's
 * chunks, which are numbered from 0.
 */
export interface SnapshotOffer extends SnapshotState {
  /**
   * An id made of the snapshot's slot and SHA-256 digest. Snapshots with the same id are byte-identical, so a transfer
   * can resume from any peer that has a snapshot with this id.
   */
  readonly snapshotId: string;
  readonly chunks: number;
}

export interface SnapshotInfo extends SnapshotOffer {
  /** The total size of all chunks. */
  readonly bytes: number;
}

export const SNAPSHOT_FORMAT_VERSION = 1;
/**
 * The default target size of a snapshot chunk. A chunk ends after the record that takes it to this size, so it can be
 * larger by up to one record.
 */
export const DEFAULT_CHUNK_BYTES = 2 ** 20;
/** A chunk whose stored length exceeds this is treated as damaged. */
export const MAX_CHUNK_BYTES = 2 ** 30;

const HEADER_MAGIC = Buffer.from('synodSH1');
const TRAILER_MAGIC = Buffer.from('synodST1');
/** The size of the fixed start of a snapshot file: 8 magic bytes, and 4 bytes for the header's length. */
export const HEADER_PREFIX_BYTES = 12;
const MAX_HEADER_BYTES = 4096;
/**
 * The size of the prefix before each chunk in a snapshot file: 4 bytes each for the chunk's index, length and checksum.
 */
export const FRAME_HEAD_BYTES = 12;
/**
 * The size of a snapshot file's trailer, without its magic bytes. Its fields are a checksum (4 bytes), the version (1),
 * the chunk count (4), the total size (8) and the digest (32).
 */
const TRAILER_BODY_BYTES = 49;
export const TRAILER_BYTES = TRAILER_BODY_BYTES + TRAILER_MAGIC.length;

/**
 * Builds a snapshot's id from its log slot and `digest`, the hexadecimal SHA-256 of the snapshot file without its
 * trailer.
 */
export function snapshotIdOf(slot: Slot, digest: string): string {
  return `${String(slot)}-${digest}`;
}

/**
 * Validates the description of a snapshot that a peer offers. The snapshot's id will be used as a file name, so it must
 * have exactly the expected form, and must start with the snapshot's slot.
 */
export function isSoundOffer({ snapshotId, slot, chunks, records }: SnapshotOffer): boolean {
  const isForm = /^[0-9]{1,16}-[0-9a-f]{64}$/.test(snapshotId) && snapshotId.startsWith(`${String(slot)}-`);
  const isCounted = [slot, chunks, records].every((count) => Number.isSafeInteger(count) && count >= 0);
  return isForm && isCounted && chunks <= 0xffff_ffff;
}

export function digestOf({ snapshotId }: Pick<SnapshotOffer, 'snapshotId'>): string {
  return snapshotId.slice(snapshotId.indexOf('-') + 1);
}

/**
 * Encodes the file header: magic (8 bytes), length (4 bytes), then JSON with a checksum. The order of the JSON fields
 * is fixed, so that equal states have equal headers.
 */
export function encodeHeader(state: SnapshotState): Buffer {
  const { clusterId, groupId, slot, stateHash, records } = state;
  const fields = { formatVersion: SNAPSHOT_FORMAT_VERSION, clusterId, groupId, slot, stateHash, records };
  const body = seal(Buffer.from(`\0\0\0\0${JSON.stringify(fields)}`));
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length);
  return Buffer.concat([HEADER_MAGIC, length, body]);
}

/**
 * Returns the total length of a snapshot file's header, given the file's first 12 bytes. Returns undefined if those
 * bytes are not the start of a valid header.
 */
export function headerLength(prefix: Buffer): number | undefined {
  if (prefix.length < HEADER_PREFIX_BYTES || !prefix.subarray(0, 8).equals(HEADER_MAGIC)) return undefined;
  const length = prefix.readUInt32BE(8);
  return length <= MAX_HEADER_BYTES ? HEADER_PREFIX_BYTES + length : undefined;
}

/** Decodes a snapshot file's header. Returns undefined if it is damaged. The caller must check `formatVersion`. */
export function decodeHeader(header: Buffer): (SnapshotState & { readonly formatVersion: number }) | undefined {
  const body = unseal(header.subarray(HEADER_PREFIX_BYTES));
  if (body === undefined) return undefined;
  return JSON.parse(body.toString('utf8')) as SnapshotState & { formatVersion: number };
}

/** Encodes the prefix of a chunk: its index, length and CRC, 4 bytes each. */
export function encodeFrameHead(index: number, chunk: Uint8Array): Buffer {
  const head = Buffer.alloc(FRAME_HEAD_BYTES);
  head.writeUInt32BE(index, 0);
  head.writeUInt32BE(chunk.length, 4);
  head.writeUInt32BE(checksum(chunk), 8);
  return head;
}

export interface FrameHead {
  readonly index: number;
  readonly length: number;
  readonly checksum: number;
}

export function decodeFrameHead(head: Buffer): FrameHead | undefined {
  if (head.length < FRAME_HEAD_BYTES) return undefined;
  const length = head.readUInt32BE(4);
  if (length > MAX_CHUNK_BYTES) return undefined;
  return { index: head.readUInt32BE(0), length, checksum: head.readUInt32BE(8) };
}

/**
 * The trailer at the end of a snapshot file. It is stored as a CRC (4 bytes), the version (1), `chunks` (4), `bytes`
 * (8), the digest (32) and a magic number (8).
 */
export interface Trailer {
  readonly chunks: number;
  readonly bytes: number;
  readonly digest: string;
}

export function encodeTrailer(trailer: Trailer): Buffer {
  const body = Buffer.alloc(TRAILER_BODY_BYTES);
  body.writeUInt8(SNAPSHOT_FORMAT_VERSION, 4);
  body.writeUInt32BE(trailer.chunks, 5);
  writeUint64(body, trailer.bytes, 9);
  body.write(trailer.digest, 17, 'hex');
  return Buffer.concat([seal(body), TRAILER_MAGIC]);
}

export function decodeTrailer(trailer: Buffer): Trailer | undefined {
  if (trailer.length !== TRAILER_BYTES || !trailer.subarray(TRAILER_BODY_BYTES).equals(TRAILER_MAGIC)) return undefined;
  const body = trailer.subarray(0, TRAILER_BODY_BYTES);
  const bytes = readUint64(body, 9);
  if (unseal(body)?.readUInt8(0) !== SNAPSHOT_FORMAT_VERSION || bytes === undefined) return undefined;
  return { chunks: body.readUInt32BE(5), bytes, digest: body.toString('hex', 17, 49) };
}

/**
 * Starts computing a snapshot's SHA-256 digest by hashing its header. The caller then adds each chunk's prefix (index,
 * length and CRC) and data. The digest therefore depends on how the records are split into chunks, not only on the
 * records.
 */
export function startDigest(header: Buffer): Hash {
  return createHash('sha256').update(header);
}

/**
 * Collects records until a chunk is full. Each record is encoded as key length (2 bytes), key, value length (4 bytes)
 * and value.
 */
export class ChunkBuilder {
  #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(private readonly chunkBytes: number) {}

  /** Adds a record to the current chunk. Returns the chunk if it is now full, and undefined otherwise. */
  add({ key, bytes }: CheckpointRecord): Buffer | undefined {
    const keyBytes = Buffer.from(key);
    const head = Buffer.alloc(6 + keyBytes.length);
    head.writeUInt16BE(keyBytes.length, 0);
    head.set(keyBytes, 2);
    head.writeUInt32BE(bytes.length, 2 + keyBytes.length);
    this.#parts.push(head, bytes);
    this.#bytes += head.length + bytes.length;
    return this.#bytes >= this.chunkBytes ? this.take() : undefined;
  }

  /** Returns the records collected so far as a chunk, or undefined if there are none. */
  take(): Buffer | undefined {
    if (this.#bytes === 0) return undefined;
    const chunk = Buffer.concat(this.#parts, this.#bytes);
    this.#parts = [];
    this.#bytes = 0;
    return chunk;
  }
}

/**
 * Decodes a chunk into records. The records share memory with `chunk`. Returns undefined if the length fields in the
 * chunk don't match its size.
 */
export function decodeChunk(chunk: Buffer): CheckpointRecord[] | undefined {
  const records: CheckpointRecord[] = [];
  let offset = 0;
  while (offset < chunk.length) {
    if (offset + 2 > chunk.length) return undefined;
    const keyEnd = offset + 2 + chunk.readUInt16BE(offset);
    if (keyEnd + 4 > chunk.length) return undefined;
    const end = keyEnd + 4 + chunk.readUInt32BE(keyEnd);
    if (end > chunk.length) return undefined;
    records.push({ key: chunk.toString('utf8', offset + 2, keyEnd), bytes: chunk.subarray(keyEnd + 4, end) });
    offset = end;
  }
  return records;
}
