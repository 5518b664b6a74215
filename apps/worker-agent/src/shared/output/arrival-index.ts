import { open, type FileHandle } from 'node:fs/promises';
import { encodeTime, TIME_RECORD_BYTES, timesGapMs, timesPath } from './log-times.js';

/** Bytes of stdout or stderr that arrived from the job in one piece. */
export interface Arrived {
  readonly data: Buffer;
  readonly atMs: number;
  /** How many bytes of the other stream (stderr for a stdout chunk, and vice versa) had arrived before this chunk. */
  readonly otherPosition: number;
}

/**
 * The minimum size limit of an index file. An index file may grow to an eighth of the size of the output file that it
 * indexes, or to this size if that is larger.
 */
const MIN_BYTES = 16 * 1024;

/**
 * The index of one output file (a segment of stdout or stderr), which lets readers interleave stdout and stderr in
 * their original order. Each record says when some bytes arrived, and how many bytes of the other stream had arrived by
 * then. To limit its size, the index writes records less often as it fills up.
 */
export class ArrivalIndex {
  #bytes = 0;
  #lastTimeMs = 0;
  #lastOtherPosition = 0;

  private constructor(
    readonly file: FileHandle,
    readonly maxBytes: number,
  ) {}

  /**
   * Creates the index for the output file that starts at byte `position` of its stream. `base` is the stream's path
   * prefix, such as `…/stdout`.
   */
  static async create(base: string, position: number, segmentBytes: number): Promise<ArrivalIndex> {
    return new ArrivalIndex(await open(timesPath(base, position), 'w', 0o600), Math.max(MIN_BYTES, segmentBytes / 8));
  }

  /**
   * Records the arrival times of consecutive chunks of output. The first chunk starts at byte `position` of the stream.
   */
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
