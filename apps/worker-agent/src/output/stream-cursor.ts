import { readTimes, type LogTime } from './log-times.js';
import { readStream } from './segments.js';

/** Read ahead at a time; a piece with more times than these is read in parts. */
const PIECE_BYTES = 256 * 1024;
const MAX_TIMES = 1_000;

const NOTHING = Buffer.alloc(0);

/** What follows at a place of an output stream. */
export interface StreamPart {
  readonly position: number;
  readonly data: Buffer;
  /** Bytes before it were dropped or lost. */
  readonly truncated: boolean;
  readonly times: readonly LogTime[];
}

/** A place in one of the two output streams of an attempt. It reads a piece ahead, and gives it in parts. */
export class StreamCursor {
  #position: number;
  #data: Buffer = NOTHING;
  #times: readonly LogTime[] = [];
  #truncated = false;
  /** Up to here this stream is taken for read, though bytes before it are missing. */
  #passedOver = 0;

  constructor(
    /** Path without the position: `…/stdout`. */
    readonly base: string,
    position: number,
    /** No further piece is read from here on, however fast the job writes. */
    private readonly end = Infinity,
  ) {
    this.#position = position;
  }

  /** False when there is nothing at this place, or nothing yet. When the stream `hasEnded` in a gap, that is a part without data. */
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

  /** When what follows had arrived; 0 where that isn't known. */
  get timeMs(): number {
    return this.#times[0]?.timeMs ?? 0;
  }

  /** Whether all of `other` was given that had arrived before what follows here. */
  isNextAfter(other: StreamCursor): boolean {
    return isAfter(this.#times[0], other);
  }

  /** What follows up to where `other` goes on; without `other` nothing more comes of that. */
  take(maxBytes: number, other: StreamCursor | undefined): StreamPart {
    const position = this.#position;
    const truncated = this.#truncated;
    other?.passOver(this.#times[0]?.otherPosition ?? 0);
    const turn = this.#times.find((time, index) => index > 0 && other !== undefined && !isAfter(time, other));
    const end = Math.min(turn?.position ?? Infinity, position + Math.min(maxBytes, this.#data.length));
    const data = this.#data.subarray(0, end - position);
    const behind = this.#times.findIndex((time) => time.position >= end);
    const times = behind < 0 ? this.#times : this.#times.slice(0, behind);
    // The time of the first byte that is left may lie before it.
    this.#times = this.#times.slice(this.#times[behind]?.position === end ? behind : times.length - 1);
    this.#data = this.#data.subarray(data.length);
    this.#position = end;
    this.#truncated = false;
    return { position, data, truncated, times };
  }

  /** What is missing before `position` will not come: the other stream doesn't wait for it. */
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
  // A guard of an earlier release wrote no more than the time.
  return other.isEmpty || time.timeMs <= other.timeMs;
}
