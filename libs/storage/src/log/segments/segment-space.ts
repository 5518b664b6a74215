import { assert } from '@synod/base';
import type { Logger } from '@synod/base';
import { diskHealth } from '../../disk-health.js';
import { BLOCK_BYTES } from './sectors.js';
import { SegmentFile } from './segment-file.js';

/** The size of a log's first segment. It is small, so that a new coordinator starts quickly. */
export const FIRST_SEGMENT_BYTES = 256 * 1024;
/** The largest size that is preallocated. Trimming frees whole segments, and a start holds one in memory. */
const MAX_SEGMENT_BYTES = 16 * 2 ** 20;
/** A new segment takes at most this share of the free space, so that it can't leap over the disk's watermarks. */
const MAX_SHARE_OF_FREE_SPACE = 1 / 16;

/** A log's segment files. The next segment is prepared, and trimmed ones are deleted, in the background. */
export class SegmentSpace {
  /** The blank segment that follows `current`, once it is durable. */
  spare: SegmentFile | undefined;
  #isPreparing = false;
  /** After a failure to prepare a segment, the next attempt waits until `current` is filled up to this offset. */
  #retryOffset = 0;
  #background: Promise<void> = Promise.resolve();

  constructor(
    private readonly directory: string,
    /** The segments before `current`, oldest first. */
    private readonly filled: SegmentFile[],
    /** The segment that receives the next commit. */
    public current: SegmentFile,
    private readonly logger: Logger | undefined,
  ) {
    for (const [index, file] of [...filled, current].entries()) {
      assert(file.number === this.firstNumber + index, 'segments are numbered without gaps');
    }
  }

  /** All open segments, oldest first. */
  get files(): readonly SegmentFile[] {
    return [...this.filled, this.current, ...(this.spare === undefined ? [] : [this.spare])];
  }

  get firstNumber(): number {
    return (this.filled[0] ?? this.current).number;
  }

  get filledFiles(): readonly SegmentFile[] {
    return this.filled;
  }

  get sizeBytes(): number {
    const filledBytes = this.filled.reduce((total, file) => total + file.sizeBytes, 0);
    return filledBytes + this.current.sizeBytes + (this.spare?.sizeBytes ?? 0);
  }

  /** Makes `spare` the current segment. */
  advanceTo(spare: SegmentFile): void {
    assert(spare === this.spare, 'the log continues only in a prepared segment');
    assert(spare.number === this.current.number + 1, 'segments are numbered without gaps');
    this.filled.push(this.current);
    this.current = spare;
    this.spare = undefined;
    this.#retryOffset = 0;
  }

  /** Starts to prepare the next segment if the current one is half full. `offset` is the end of its last commit. */
  prepareIfDue(offset: number): void {
    if (this.spare !== undefined || this.#isPreparing) return;
    if (offset < this.current.sizeBytes / 2 || offset < this.#retryOffset) return;
    this.#isPreparing = true;
    this.#inBackground(
      'could not prepare the next segment of the log: commits are slower until that works',
      async () => {
        this.#retryOffset = offset + FIRST_SEGMENT_BYTES;
        try {
          this.spare = await SegmentFile.create(this.directory, this.current.number + 1, await this.#nextSizeBytes());
        } finally {
          this.#isPreparing = false;
        }
      },
    );
  }

  /** Segments grow with the log, so that a small log takes little space and a large one has few files. */
  async #nextSizeBytes(): Promise<number> {
    const { freeBytes } = await diskHealth(this.directory);
    const wantedBytes = Math.min(MAX_SEGMENT_BYTES, Math.max(FIRST_SEGMENT_BYTES, this.sizeBytes / 2));
    const blocks = Math.floor(Math.min(wantedBytes, freeBytes * MAX_SHARE_OF_FREE_SPACE) / BLOCK_BYTES);
    return Math.max(1, blocks) * BLOCK_BYTES;
  }

  /**
   * Deletes the segments before `number`. The deletion needn't be durable: the last commit names the oldest segment that
   * is needed, and a start deletes older ones again.
   */
  deleteBefore(number: number): void {
    assert(number <= this.current.number, 'the current segment is never deleted');
    for (const file of this.filled.splice(0, number - this.firstNumber)) {
      this.#inBackground('could not delete a trimmed segment of the log: the next start tries again', () =>
        file.delete(),
      );
    }
  }

  /** Runs `task` after the earlier tasks. No commit depends on it, so a failure is only reported. */
  #inBackground(failure: string, task: () => Promise<void>): void {
    this.#background = this.#background.then(task).catch((error: unknown) => {
      this.logger?.warn({ directory: this.directory, error }, failure);
    });
  }

  /** Resolves when the background work that has been started is done. */
  idle(): Promise<void> {
    return this.#background;
  }

  async close(): Promise<void> {
    await this.idle();
    for (const file of this.files) await file.close();
  }
}
