import { SECRET_MASK } from '@synod/jobs';

const MASK = Buffer.from(SECRET_MASK);
const NOTHING: Buffer = Buffer.alloc(0);
/** Shorter values stand in any output by chance, and masks in those places would give them away. */
const MIN_BYTES = 4;

/**
 * Puts a mask in place of secret values in a stream of bytes, wherever its chunks end. It holds back only what may be the beginning of a
 * value. Values that overlap get one mask. Each value is looked for as Knuth, Morris and Pratt do, so that no output makes the guard slow.
 */
export class Masker {
  readonly #searches: readonly Search[];
  #held = NOTHING;
  /** For each byte that is held: 1 where it is part of a value. */
  #covered = NOTHING;
  #inMask = false;

  /** Blanks and line ends around a value don't count. */
  constructor(values: readonly Buffer[]) {
    this.#searches = values
      .map(trimmed)
      .filter(({ length }) => length >= MIN_BYTES)
      .map((value) => new Search(value));
  }

  /** What may be passed on now. */
  push(chunk: Buffer): Buffer {
    if (this.#searches.length === 0) return chunk;
    const from = this.#held.length;
    this.#held = Buffer.concat([this.#held, chunk]);
    this.#covered = Buffer.concat([this.#covered, Buffer.alloc(chunk.length)]);
    for (const search of this.#searches) search.cover(this.#held, from, this.#covered);
    return this.#release(this.#held.length - Math.max(...this.#searches.map(({ matched }) => matched)));
  }

  /** What was held back, when no more comes. */
  end(): Buffer {
    return this.#release(this.#held.length);
  }

  #release(length: number): Buffer {
    const covered = this.#covered.subarray(0, length);
    const parts: Buffer[] = [];
    for (let at = 0; at < length;) {
      const isSecret = covered[at] === 1;
      const change = covered.indexOf(isSecret ? 0 : 1, at);
      const end = change === -1 ? length : change;
      if (!isSecret) parts.push(this.#held.subarray(at, end));
      else if (!this.#inMask) parts.push(MASK);
      this.#inMask = isSecret;
      at = end;
    }
    this.#held = this.#held.subarray(length);
    this.#covered = this.#covered.subarray(length);
    return Buffer.concat(parts);
  }
}

/** All of it at once. */
export function masked(bytes: Buffer, values: readonly Buffer[]): Buffer {
  const masker = new Masker(values);
  return Buffer.concat([masker.push(bytes), masker.end()]);
}

function trimmed(value: Buffer): Buffer {
  const isVisible = (byte: number) => byte > 0x20;
  return value.subarray(Math.max(0, value.findIndex(isVisible)), value.findLastIndex(isVisible) + 1);
}

class Search {
  /** Bytes of the value with which the stream ends. */
  matched = 0;
  /** By the number of bytes that matched: how many still do when the next one doesn't. */
  readonly #fallback: Uint32Array;

  constructor(readonly value: Buffer) {
    this.#fallback = new Uint32Array(value.length + 1);
    for (let at = 1; at < value.length; at += 1)
      this.#fallback[at + 1] = this.#step(this.#fallback[at] ?? 0, value[at]);
  }

  /** Reads on from `from`, and notes in `covered` where the value stands. */
  cover(bytes: Buffer, from: number, covered: Buffer): void {
    const { length } = this.value;
    let coveredUntil = 0;
    for (let at = from; at < bytes.length; at += 1) {
      this.matched = this.#step(this.matched, bytes[at]);
      if (this.matched < length) continue;
      covered.fill(1, Math.max(coveredUntil, at + 1 - length), at + 1);
      coveredUntil = at + 1;
      this.matched = this.#fallback[length] ?? 0;
    }
  }

  #step(matched: number, byte: number | undefined): number {
    let kept = matched;
    while (kept > 0 && this.value[kept] !== byte) kept = this.#fallback[kept] ?? 0;
    return this.value[kept] === byte ? kept + 1 : 0;
  }
}
