import { constants, readSync } from 'node:fs';
import { open, readdir, rm } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { assert } from '@synod/base';
import { flushDirectory, readAt, writeAll } from '../../durable-file.js';
import { findFileLoss } from '../../file-presence.js';
import type { FileLoss } from '../../file-presence.js';
import {
  BLOCK_BYTES,
  CONTENT_BYTES,
  contentOf,
  contentOffsetOf,
  isBlank,
  SECTOR_BYTES,
  sectorBytesFor,
} from './sectors.js';

/** With O_DSYNC, a write returns only when it is durable, so a commit is one system call. */
const FLAGS = constants.O_RDWR | constants.O_DSYNC;
/** Zeros are written in steps of this size, so that a commit never waits for the disk behind a large write. */
const ZEROS = Buffer.alloc(256 * 1024);
/** What a block that the disk can't read is taken to contain. It is neither blank nor part of any record. */
const UNREADABLE_BLOCK = Buffer.alloc(BLOCK_BYTES, 0xff);
const SEGMENT_NAME = /^\d{12}\.segment$/;

export function segmentName(number: number): string {
  return `${String(number).padStart(12, '0')}.segment`;
}

/** Returns the numbers of the segments in `directory`, in ascending order. */
export async function listSegments(directory: string): Promise<number[]> {
  const names = (await readdir(directory)).filter((name) => SEGMENT_NAME.test(name));
  return names.sort().map((name) => Number.parseInt(name, 10));
}

/** One open segment. Every write is durable when it resolves. */
export class SegmentFile {
  #lastCommitOffset: number | undefined;
  /** The offset of the commit that the next `findLoss` looks for. */
  #expectedCommitOffset: number | undefined;

  private constructor(
    readonly number: number,
    readonly path: string,
    private readonly handle: FileHandle,
    /** The size of the file, in whole blocks. */
    public sizeBytes: number,
  ) {}

  static async open(directory: string, number: number): Promise<SegmentFile> {
    const path = join(directory, segmentName(number));
    const handle = await open(path, FLAGS);
    const { size } = await handle.stat();
    return new SegmentFile(number, path, handle, size - (size % BLOCK_BYTES));
  }

  /** Creates a blank segment whose name is durable. On failure, it leaves no file behind. */
  static async create(directory: string, number: number, sizeBytes: number): Promise<SegmentFile> {
    const path = join(directory, segmentName(number));
    const handle = await open(path, FLAGS | constants.O_CREAT | constants.O_TRUNC, 0o644);
    const file = new SegmentFile(number, path, handle, 0);
    try {
      await file.growTo(sizeBytes);
      await flushDirectory(directory);
      return file;
    } catch (error) {
      await file.delete();
      throw error;
    }
  }

  /**
   * Appends real zeros. Space from `fallocate` wouldn't do: the file system would have to record, with a flush of its
   * journal, that each block has been written.
   */
  async growTo(sizeBytes: number): Promise<void> {
    assert(sizeBytes >= this.sizeBytes, 'a segment never shrinks');
    assert(sizeBytes % BLOCK_BYTES === 0, 'a segment consists of whole blocks');
    await this.erase(this.sizeBytes, sizeBytes);
    this.sizeBytes = sizeBytes;
  }

  async erase(startOffset: number, endOffset: number): Promise<void> {
    assert(startOffset % SECTOR_BYTES === 0 && endOffset % SECTOR_BYTES === 0, 'only whole sectors are erased');
    for (let offset = startOffset; offset < endOffset; offset += ZEROS.length) {
      await writeAll(this.handle, ZEROS.subarray(0, endOffset - offset), offset);
    }
  }

  async write(bytes: Buffer, offset: number): Promise<void> {
    assert(offset + bytes.length <= this.sizeBytes, 'a commit is written into allocated space');
    await writeAll(this.handle, bytes, offset);
    this.#lastCommitOffset = offset;
    this.#expectedCommitOffset ??= offset;
  }

  /** Makes durable what a killed process has left in the page cache. */
  flush(): Promise<void> {
    return this.handle.datasync();
  }

  /** Reads the whole segment. A block that the disk can't read is returned as garbage. */
  async readAll(): Promise<Buffer> {
    const whole = await readAt(this.handle, 0, this.sizeBytes).catch(ignoreBadSector);
    if (whole !== undefined) return whole;
    const blocks: Buffer[] = [];
    for (let offset = 0; offset < this.sizeBytes; offset += BLOCK_BYTES) {
      blocks.push((await readAt(this.handle, offset, BLOCK_BYTES).catch(ignoreBadSector)) ?? UNREADABLE_BLOCK);
    }
    return Buffer.concat(blocks);
  }

  /** Reads `length` bytes at a content offset. Returns undefined if the disk can't read them. */
  readContent(contentOffset: number, length: number): Buffer | undefined {
    const offset = Math.floor(contentOffset / CONTENT_BYTES) * SECTOR_BYTES;
    const skippedBytes = contentOffset - contentOffsetOf(offset);
    const sectors = Buffer.allocUnsafe(sectorBytesFor(skippedBytes + length));
    try {
      if (readSync(this.handle.fd, sectors, 0, sectors.length, offset) < sectors.length) return undefined;
    } catch (error) {
      return ignoreBadSector(error);
    }
    return contentOf(sectors).subarray(skippedBytes, skippedBytes + length);
  }

  /**
   * Checks that the next start would find this segment. An older copy that is written over the file keeps the file's
   * inode and size, but is blank where later commits were. The latest commit may have come after such a copy, so each
   * call looks for the commit that was the latest at the previous call.
   */
  async findLoss(): Promise<FileLoss | undefined> {
    const offset = this.#expectedCommitOffset;
    this.#expectedCommitOffset = this.#lastCommitOffset;
    const [loss, sector] = await Promise.all([
      findFileLoss(this.path, this.handle, this.sizeBytes),
      // A sector that can't be read is damage, which the log reports when it needs that sector.
      offset === undefined ? undefined : readAt(this.handle, offset, SECTOR_BYTES).catch(() => undefined),
    ]);
    if (loss !== undefined) return loss;
    return sector !== undefined && isBlank(sector, 0) ? { path: this.path, how: 'overwritten' } : undefined;
  }

  close(): Promise<void> {
    return this.handle.close();
  }

  async delete(): Promise<void> {
    await this.close();
    await rm(this.path, { force: true });
  }
}

function ignoreBadSector(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'EIO') throw error;
  return undefined;
}
