import { open, rm, type FileHandle } from 'node:fs/promises';
import { timesPath } from './log-times.js';
import { segmentPath } from './segments.js';
import { ArrivalIndex, type Arrived } from './arrival-index.js';

interface Segment {
  /** The byte offset within the whole output stream at which this file starts. */
  readonly position: number;
  bytes: number;
}

interface OpenSegment {
  readonly segment: Segment;
  readonly file: FileHandle;
  readonly arrivals: ArrivalIndex;
}

/**
 * Writes one output stream, such as a job's stdout, into a series of files called segments. Callers must await each
 * call before the next.
 *
 * If a write fails, its bytes are skipped, and a new segment starts at the position after them. Later bytes thus keep
 * their correct positions, and readers can see the gap. If the stream ends with a gap, the last segment is an empty
 * file, which can be created even on a full disk.
 */
export class SegmentWriter {
  /** The files that hold the output stream, oldest first. */
  readonly #segments: Segment[] = [];
  #open: OpenSegment | undefined;
  /** The offset of the next byte to write, counted from the start of the whole output stream. */
  #position: number;

  constructor(
    /**
     * The path prefix of the files that hold this output stream, such as `…/stdout`. Each file's name adds the byte
     * offset in the stream at which the file starts.
     */
    readonly base: string,
    readonly segmentBytes: number,
    position = 0,
  ) {
    this.#position = position;
  }

  /**
   * The number of finished output files (segments), not counting the file being written. A file that a failed write cut
   * short counts as a fraction: a half-full file counts as 0.5.
   */
  get filledSegments(): number {
    const closed = this.#segments.slice(0, -1);
    return closed.reduce((sum, { bytes }) => sum + Math.min(1, bytes / this.segmentBytes), 0);
  }

  /** The stream position of the first byte that would remain if the oldest segment file were deleted. */
  get positionAfterOldest(): number {
    return this.#segments[1]?.position ?? this.#position;
  }

  /**
   * Calls `makeRoom` to free disk space, then appends the chunks. Throws if any bytes could not be written. Later calls
   * may still succeed.
   */
  async append(arrived: readonly Arrived[], makeRoom: () => Promise<void>): Promise<void> {
    const end = arrived.reduce((sum, { data }) => sum + data.length, this.#position);
    try {
      const last = this.#open;
      const target = last !== undefined && last.segment.bytes < this.segmentBytes ? last : await this.#begin();
      await makeRoom();
      await writeParts(target, arrived);
      this.#position = end;
    } catch (error) {
      this.#position = end;
      await this.#markGap();
      throw error;
    }
  }

  async dropOldest(): Promise<void> {
    await this.#remove(this.#segments.splice(0, 1));
  }

  /**
   * Closes the files. If the last write failed, first creates an empty file at the stream's final offset, so that
   * readers can tell that bytes are missing. Never rejects.
   */
  async close(): Promise<void> {
    if (this.#open === undefined && this.#position > 0) await this.#markGap();
    await this.#closeFiles();
  }

  /**
   * Starts a new output file after a failed write, so that readers can see that bytes are missing before it. If the
   * file can't be created either, the next write or `close` tries again.
   */
  async #markGap(): Promise<void> {
    await this.#begin().catch(() => undefined);
  }

  async #begin(): Promise<OpenSegment> {
    await this.#closeFiles();
    const segment = { position: this.#position, bytes: 0 };
    const arrivals = await ArrivalIndex.create(this.base, segment.position, this.segmentBytes);
    const file = await open(segmentPath(this.base, segment.position), 'w', 0o600).catch(async (error: unknown) => {
      await arrivals.close();
      await rm(timesPath(this.base, segment.position), { force: true });
      throw error;
    });
    const outdatedMark = this.#segments.at(-1)?.bytes === 0 ? this.#segments.splice(-1) : [];
    this.#segments.push(segment);
    this.#open = { segment, file, arrivals };
    await this.#remove(outdatedMark);
    return this.#open;
  }

  async #closeFiles(): Promise<void> {
    await Promise.allSettled([this.#open?.file.close(), this.#open?.arrivals.close()]);
    this.#open = undefined;
  }

  async #remove(segments: readonly Segment[]): Promise<void> {
    for (const { position } of segments) {
      await rm(segmentPath(this.base, position), { force: true });
      await rm(timesPath(this.base, position), { force: true });
    }
  }
}

async function writeParts({ segment, file, arrivals }: OpenSegment, arrived: readonly Arrived[]): Promise<void> {
  // Record when each chunk of output arrived before writing the chunks themselves. Otherwise a reader could see new
  // bytes that have no arrival time yet, and would label them with the previous chunk's time.
  await arrivals.add(segment.position + segment.bytes, arrived);
  const parts = arrived.map(({ data }) => data);
  const before = segment.bytes;
  const end = parts.reduce((sum, part) => sum + part.length, before);
  segment.bytes += (await file.writev(parts)).bytesWritten;
  // Write the rest if the write above was incomplete. That happens only when the disk is nearly full.
  while (segment.bytes < end) {
    segment.bytes += (await file.write(Buffer.concat(parts).subarray(segment.bytes - before))).bytesWritten;
  }
}
