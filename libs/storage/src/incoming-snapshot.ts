import type { Hash } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { constants } from 'node:fs';
import { assert } from '@synod/base';
import { checksum } from './bytes.js';
import { requireRoom } from './disk-reserve.js';
import { readAt, renameDurably, writeAll } from './durable-file.js';
import {
  decodeChunk,
  decodeFrameHead,
  digestOf,
  encodeFrameHead,
  encodeHeader,
  encodeTrailer,
  FRAME_HEAD_BYTES,
  startDigest,
} from './snapshot-format.js';
import type { SnapshotOffer } from './snapshot-format.js';
import { SnapshotReader } from './snapshot-reader.js';
import { snapshotDamaged, snapshotFailed, StorageError } from './storage-error.js';

/**
 * A snapshot being downloaded. The download can resume after the sender or the receiver restarts: every chunk in the
 * file has a checksum, so the file itself records the progress. Nothing is flushed before {@link complete}, so after a
 * power failure the last chunks may have to be fetched again.
 */
export class IncomingSnapshot {
  #nextChunk = 0;
  #position: number;
  /** The digest of the stored chunks. They are counted as they arrive, so that `complete` need not read them again. */
  readonly #digest: Hash;
  #records = 0;
  #bytes = 0;
  #isBusy = false;

  private constructor(
    private readonly partPath: string,
    private readonly finalPath: string,
    readonly offer: SnapshotOffer,
    private readonly file: FileHandle,
    private readonly header: Buffer,
  ) {
    this.#position = header.length;
    this.#digest = startDigest(header);
  }

  /**
   * Starts or resumes downloading a snapshot into the file `partPath`, which the caller must not use for anything else.
   * When the download is done, `complete` renames the file to `finalPath`. Rejects with `snapshotFailed`.
   */
  static async open(partPath: string, finalPath: string, offer: SnapshotOffer): Promise<IncomingSnapshot> {
    let file: FileHandle | undefined;
    try {
      file = await open(partPath, constants.O_RDWR | constants.O_CREAT, 0o644);
      const incoming = new IncomingSnapshot(partPath, finalPath, offer, file, encodeHeader(offer));
      await incoming.#resume();
      return incoming;
    } catch (error) {
      await file?.close();
      throw snapshotFailed(partPath, error);
    }
  }

  /** The index of the first missing chunk; `offer.chunks` once all have arrived. */
  get nextChunk(): number {
    return this.#nextChunk;
  }

  get hasAll(): boolean {
    return this.#nextChunk === this.offer.chunks;
  }

  /**
   * Appends the next chunk to the file. Returns false if that chunk is already stored. Rejects with `chunkRefused` if
   * the chunk is not acceptable; the caller can then fetch the expected chunk again. Rejects with `snapshotFailed` if
   * writing fails. Calls must not overlap.
   */
  async add(index: number, data: Uint8Array, expectedChecksum: number): Promise<boolean> {
    if (index < this.#nextChunk) return false;
    if (index !== this.#nextChunk || this.hasAll) throw chunkRefused(index, 'order');
    if (checksum(data) !== expectedChecksum) throw chunkRefused(index, 'checksum');
    const records = decodeChunk(Buffer.from(data.buffer, data.byteOffset, data.length));
    if (records === undefined) throw chunkRefused(index, 'content');
    assert(!this.#isBusy, 'one chunk at a time is written');
    this.#isBusy = true;
    try {
      // Installing the snapshot copies all of its chunks to the checkpoint, and that write must not fail.
      const installedBytes = this.#bytes + data.length;
      await requireRoom(this.partPath, data.length + installedBytes, 'working');
      const head = encodeFrameHead(index, data);
      const position = await writeAll(this.file, head, this.#position);
      await writeAll(this.file, data, position);
      this.#countStored(head, data, records.length);
      return true;
    } catch (error) {
      throw snapshotFailed(this.partPath, error);
    } finally {
      this.#isBusy = false;
    }
  }

  /**
   * Finishes the download once all chunks have arrived. Checks their digest and record count against the offer, then
   * flushes and renames the file. Rejects with `snapshotDamaged` on a mismatch, or with `snapshotFailed`; in both cases
   * the download is deleted. The returned reader detects a chunk that was damaged on the disk since it arrived.
   */
  async complete(): Promise<SnapshotReader> {
    assert(this.hasAll, 'a snapshot is complete when all chunks are here');
    try {
      const digest = this.#digest.digest('hex');
      if (digest !== digestOf(this.offer) || this.#records !== this.offer.records) {
        throw snapshotDamaged(this.partPath, 'the received data does not match the offer');
      }
      const trailer = encodeTrailer({ chunks: this.offer.chunks, bytes: this.#bytes, digest });
      await writeAll(this.file, trailer, this.#position);
      await this.file.sync();
      await this.file.close();
      await renameDurably(this.partPath, this.finalPath);
      return await SnapshotReader.open(this.finalPath);
    } catch (error) {
      // Delete the download even if only the flush failed. A failed flush may have lost data, and a second flush could
      // still report success (pitfall P16).
      await this.discard();
      throw snapshotFailed(this.partPath, error);
    }
  }

  /** Closes the file and keeps the chunks received so far. Safe to call more than once. */
  async close(): Promise<void> {
    await this.file.close();
  }

  async discard(): Promise<void> {
    await this.file.close();
    await rm(this.partPath, { force: true });
  }

  /**
   * Counts the intact chunks at the start of the file, and cuts off the rest. The rest may be half-written, be damaged,
   * or belong to another snapshot.
   */
  async #resume(): Promise<void> {
    const found = await readAt(this.file, 0, this.header.length);
    if (found.equals(this.header)) {
      while (!this.hasAll) {
        const data = await this.#readFrame(this.#position, this.#nextChunk);
        const records = data === undefined ? undefined : decodeChunk(data);
        if (data === undefined || records === undefined) break;
        this.#countStored(encodeFrameHead(this.#nextChunk, data), data, records.length);
      }
      await this.file.truncate(this.#position);
    } else {
      await this.file.truncate(0);
      await writeAll(this.file, this.header, 0);
    }
  }

  /** Moves on past the next chunk, which is in the file. */
  #countStored(head: Buffer, data: Uint8Array, records: number): void {
    this.#digest.update(head).update(data);
    this.#records += records;
    this.#bytes += data.length;
    this.#position += head.length + data.length;
    this.#nextChunk += 1;
  }

  async #readFrame(position: number, index: number): Promise<Buffer | undefined> {
    const head = decodeFrameHead(await readAt(this.file, position, FRAME_HEAD_BYTES));
    if (head?.index !== index) return undefined;
    const { size } = await this.file.stat();
    if (position + FRAME_HEAD_BYTES + head.length > size) return undefined;
    const data = await readAt(this.file, position + FRAME_HEAD_BYTES, head.length);
    return data.length === head.length && checksum(data) === head.checksum ? data : undefined;
  }
}

function chunkRefused(index: number, reason: 'checksum' | 'order' | 'content'): StorageError {
  return new StorageError(
    { code: 'chunkRefused', index, reason },
    `Chunk ${String(index)} of a snapshot was refused (${reason}). It is requested again; if this keeps happening, check the network.`,
  );
}
