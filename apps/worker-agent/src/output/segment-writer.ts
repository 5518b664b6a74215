import { open, rm, type FileHandle } from 'node:fs/promises';
import { timesPath } from './log-times.js';
import { segmentPath } from './segments.js';
import { ArrivalIndex, type Arrived } from './arrival-index.js';

interface Segment {
  /** Of its first byte in the stream. */
  readonly position: number;
  bytes: number;
}

interface OpenSegment {
  readonly segment: Segment;
  readonly file: FileHandle;
  readonly arrivals: ArrivalIndex;
}

/**
 * Writes one output stream into its segments; each call is awaited before the next. What the disk refuses is left out, and the next
 * segment begins behind it. So positions stay true, and a reader sees the gap. An empty segment marks a gap at the end: it needs no block.
 */
export class SegmentWriter {
  /** Those on the disk, the oldest first. */
  readonly #segments: Segment[] = [];
  #open: OpenSegment | undefined;
  /** Of the next byte. */
  #position = 0;

  constructor(
    /** Path without the position: `…/stdout`. */
    readonly base: string,
    readonly segmentBytes: number,
  ) {}

  /** How many segments the writer has filled and left. One that a gap has cut short counts as a fraction. */
  get filledSegments(): number {
    const closed = this.#segments.slice(0, -1);
    return closed.reduce((sum, { bytes }) => sum + Math.min(1, bytes / this.segmentBytes), 0);
  }

  /** Where the stream would begin without its oldest segment. */
  get positionBehindOldest(): number {
    return this.#segments[1]?.position ?? this.#position;
  }

  /** `makeRoom` is awaited before anything is written. @throws when these parts are lost, all or some; later ones may be written again */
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

  /** Never rejects. */
  async close(): Promise<void> {
    if (this.#open === undefined && this.#position > 0) await this.#markGap();
    await this.#closeFiles();
  }

  /** Where not even an empty file can be made, the next write tries again, and so does the end. */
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
  // Before the bytes themselves, so that none that is read is taken for one that came earlier.
  await arrivals.add(segment.position + segment.bytes, arrived);
  const parts = arrived.map(({ data }) => data);
  const before = segment.bytes;
  const end = parts.reduce((sum, part) => sum + part.length, before);
  segment.bytes += (await file.writev(parts)).bytesWritten;
  // Only a disk that is about to be full takes a part.
  while (segment.bytes < end) {
    segment.bytes += (await file.write(Buffer.concat(parts).subarray(segment.bytes - before))).bytesWritten;
  }
}
