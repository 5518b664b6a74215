import { readTimes, type LogTime } from './log-times.js';
import { readStream } from './segments.js';

/** The most bytes to read ahead at once. A read is cut short if it spans more than `MAX_TIMES` arrival times. */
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
  /** The stream counts as read up to this position, although some bytes before it are missing. */
  #passedOver = 0;

  constructor(
    /** Path of the stream's segments without the position suffix, such as `…/stdout`. */
    readonly base: string,
    position: number,
    /** Reading stops at this position, however fast the job writes. */
    private readonly end = Infinity,
  ) {
    this.#position = position;
  }

  /**
   * Reads ahead if the buffer is empty. Returns false if there is no data yet. If the stream `hasEnded` with a gap, the
   * gap is returned as a chunk without data.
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

  /** Whether this stream is next in arrival order: all bytes of `other` that arrived earlier have been handed out. */
  isNextAfter(other: StreamCursor): boolean {
    return isAfter(this.#times[0], other);
  }

  /**
   * Takes buffered bytes, and stops where bytes of the `other` stream arrived in between. Pass undefined for `other` if
   * that stream has no more data.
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
    // Keep the record that covers the first remaining byte, even if the record starts before that byte.
    this.#times = this.#times.slice(this.#times[behind]?.position === end ? behind : times.length - 1);
    this.#data = this.#data.subarray(data.length);
    this.#position = end;
    this.#truncated = false;
    return { position, data, truncated, times };
  }

  /** Gives up on bytes missing before `position`, so that the other stream stops waiting for them. */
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
  // Guards of an earlier release recorded only the time.
  return other.isEmpty || time.timeMs <= other.timeMs;
}
