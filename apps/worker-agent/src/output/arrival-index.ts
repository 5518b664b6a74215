import { open, type FileHandle } from 'node:fs/promises';
import { encodeTime, TIME_RECORD_BYTES, timesGapMs, timesPath } from './log-times.js';

/** Bytes of a stream that arrived together. */
export interface Arrived {
  readonly data: Buffer;
  readonly atMs: number;
  /** How many bytes of the other stream had arrived before this chunk. */
  readonly otherPosition: number;
}

/** The size limit of an index is an eighth of its segment's size, but at least this many bytes. */
const MIN_BYTES = 16 * 1024;

/**
 * Records when the bytes of a segment arrived, and the other stream's position at that moment. Records become sparser
 * as the index fills up.
 */
export class ArrivalIndex {
  #bytes = 0;
  #lastTimeMs = 0;
  #lastOtherPosition = 0;

  private constructor(
    readonly file: FileHandle,
    readonly maxBytes: number,
  ) {}

  /** Creates the index for the segment that starts at `position`. `base` is a path such as `…/stdout`. */
  static async create(base: string, position: number, segmentBytes: number): Promise<ArrivalIndex> {
    return new ArrivalIndex(await open(timesPath(base, position), 'w', 0o600), Math.max(MIN_BYTES, segmentBytes / 8));
  }

  /** Records consecutive chunks, the first of which starts at `position`. */
  async add(position: number, parts: readonly Arrived[]): Promise<void> {
    const records: Buffer[] = [];
    let partPosition = position;
    for (const { data, atMs, otherPosition } of parts) {
      if (this.#bytes === 0 || this.#needsRecord(atMs, otherPosition)) {
        records.push(encodeTime({ position: partPosition, timeMs: atMs, otherPosition }));
        this.#bytes += TIME_RECORD_BYTES;
        this.#lastTimeMs = atMs;
        this.#lastOtherPosition = otherPosition;
      }
      partPosition += data.length;
    }
    if (records.length > 0) await this.file.writeFile(Buffer.concat(records));
  }

  close(): Promise<void> {
    return this.file.close();
  }

  #needsRecord(atMs: number, otherPosition: number): boolean {
    const isTurn = otherPosition > this.#lastOtherPosition && this.#bytes < this.maxBytes / 2;
    return isTurn || Math.abs(atMs - this.#lastTimeMs) >= timesGapMs(this.#bytes, this.maxBytes);
  }
}
