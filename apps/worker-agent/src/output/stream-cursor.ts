import { readTimes, type LogTime } from './log-times.js';
import { readStream } from './segments.js';

/** The most bytes of a job's output that are read from disk at once. */
const PIECE_BYTES = 256 * 1024;
const MAX_TIMES = 1_000;

const NOTHING = Buffer.alloc(0);

/** A chunk of an output stream, with its position and arrival times. */
export interface StreamPart {
  readonly position: number;
  readonly data: Buffer;
  /** Whether bytes just before this chunk were dropped or lost. */
  readonly truncated: boolean;
  readonly times: readonly LogTime[];
}

/** A read position in an attempt's stdout or stderr. It reads ahead into a buffer and hands out chunks. */
export class StreamCursor {
  #position: number;
  #data: Buffer = NOTHING;
  #times: readonly LogTime[] = [];
  #truncated = false;
  /** The position up to which missing bytes of this stream are no longer waited for. See `passOver`. */
  #passedOver = 0;

  constructor(
    /** The common path prefix of the stream's files, such as `…/stdout`. Each file adds its start position. */
    readonly base: string,
    position: number,
    /** Reading stops at this position, however fast the job writes. */
    private readonly end = Infinity,
  ) {
    this.#position = position;
  }

  /**
   * Fills the buffer from disk if it is empty. Returns false if there is no data yet. Set `hasEnded` once the job can
   * write no more. If the stream's final bytes were lost, the next chunk is then an empty one marked as `truncated`.
   */
  fill(hasEnded: boolean): boolean {
    if (!this.isEmpty) return true;
    if (this.#position >= this.end) return false;
    const { position, data } = readStream(this.base, this.#position, PIECE_BYTES);
    if (data.length === 0 && !(hasEnded && position > this.#position)) return false;
    const { times, endPosition = position + data.length } = readTimes(this.base, position, data.length, MAX_TIMES);
    this.#truncated = position > this.#position;
    this.#position = position;
    this.#data = data.subarray(0, endPosition - position);
    this.#times = times;
    return true;
  }

  /** When the next buffered bytes arrived, or 0 if that is unknown. */
  get timeMs(): number {
    return this.#times[0]?.timeMs ?? 0;
  }

  /**
   * Whether this stream's next bytes may be returned now, when stdout and stderr are merged in order of arrival. That
   * is the case once all bytes that arrived earlier on the `other` stream have been returned.
   */
  isNextAfter(other: StreamCursor): boolean {
    return isAfter(this.#times[0], other);
  }

  /**
   * Removes and returns up to `maxBytes` from the buffer. To keep stdout and stderr in order of arrival, it stops early
   * at the point where the `other` stream's bytes come next. Pass undefined if the other stream has no more data.
   */
  take(maxBytes: number, other: StreamCursor | undefined): StreamPart {
    const position = this.#position;
    const truncated = this.#truncated;
    other?.passOver(this.#times[0]?.otherPosition ?? 0);
    const turn = this.#times.find((time, index) => index > 0 && other !== undefined && !isAfter(time, other));
    const end = Math.min(turn?.position ?? Infinity, position + Math.min(maxBytes, this.#data.length));
    const data = this.#data.subarray(0, end - position);
    const behind = this.#times.findIndex((time) => time.position >= end);
    const times = behind < 0 ? this.#times : this.#times.slice(0, behind);
    // Drop the arrival times of the bytes just taken. One arrival time covers a range of bytes, so keep the last one if
    // its range continues into the bytes that remain.
    this.#times = this.#times.slice(this.#times[behind]?.position === end ? behind : times.length - 1);
    this.#data = this.#data.subarray(data.length);
    this.#position = end;
    this.#truncated = false;
    return { position, data, truncated, times };
  }

  /**
   * Stops waiting for any bytes of this stream that are missing before `position`. Otherwise the merge of stdout and
   * stderr would hold back the other stream until those bytes appear.
   */
  passOver(position: number): void {
    this.#passedOver = Math.max(this.#passedOver, position);
  }

  get reached(): number {
    return Math.max(this.#position, this.#passedOver);
  }

  get isEmpty(): boolean {
    return this.#data.length === 0 && !this.#truncated;
  }
}

function isAfter(time: LogTime | undefined, other: StreamCursor): boolean {
  if (time === undefined) return true;
  if (time.otherPosition !== undefined) return time.otherPosition <= other.reached;
  // Output written by an earlier release has no `otherPosition`, so order the two streams by arrival time.
  return other.isEmpty || time.timeMs <= other.timeMs;
}
