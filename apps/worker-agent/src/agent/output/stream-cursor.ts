import { readTimes, type LogTime } from '../../shared/output/log-times.js';
import { readStream } from '../../shared/output/segments.js';

/** The most bytes of a job's output that are read from disk at once. */
const PIECE_BYTES = 256 * 1024;
const MAX_TIMES = 1_000;

const NOTHING = Buffer.alloc(0);

/** A chunk of an output stream, with its position and arrival times. */
export interface StreamPart {
  readonly position: number;
  readonly data: Buffer;
  /** True if some output just before this chunk was dropped or lost. */
  readonly truncated: boolean;
  readonly times: readonly LogTime[];
}

/** A read position in an attempt's stdout or stderr. It reads ahead into a buffer and hands out chunks. */
export class StreamCursor {
  #position: number;
  #data: Buffer = NOTHING;
  #times: readonly LogTime[] = [];
  #truncated = false;
  /**
   * A byte position in this stream. Bytes that are missing before it count as lost, so the merge of stdout and stderr
   * doesn't wait for them.
   */
  #passedOver = 0;

  constructor(
    /**
     * The path prefix of the files that hold this stream, such as `…/stdout`. Each file's name continues with the byte
     * position at which that file starts.
     */
    readonly base: string,
    position: number,
    /** The byte position at which reading stops, even if the job has written more. */
    private readonly end = Infinity,
  ) {
    this.#position = position;
  }

  /**
   * Reads more output from disk if the buffer is empty. Returns false if there is nothing to read yet. Pass true for
   * `hasEnded` once the job can write no more. A loss of the stream's last bytes is then reported, as an empty chunk
   * marked `truncated`.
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
   * Gives up on any bytes of this stream that are missing before `position`. Stdout and stderr are merged in order of
   * arrival, so waiting for lost bytes of one stream would block the other stream.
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
  // The older index format doesn't record how far the other stream had got. So order stdout and stderr by arrival time
  // instead.
  return other.isEmpty || time.timeMs <= other.timeMs;
}
